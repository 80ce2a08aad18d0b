title: Two machines register under one name
etcd-version: "3.5"
discovery: { tokens: [0123456789abcdef0123456789abcdef] }
cluster: { size: 2, bootstrap: discovery, flags: [--name=etcd] }
steps:
  # Fix: a name for each member, a new token and empty directories.
  - { at: 6s, stop: [m1, m2] }
  - { at: 7s, wipe: [m1, m2] }
  - { at: 8s, boot: { machine: m1, flags: [--name=m1, "--discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdef"] } }
  - { at: 8s, boot: { machine: m2, flags: [--name=m2, "--discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdef"] } }
  - { at: 14s, etcdctl: put orders 42 }
expect:
  - { by: 5s, journal: "found duplicate name" }
  - { at: 16s, healthy: true, on: m1, store: { orders: "42" } }
duration: 16s
