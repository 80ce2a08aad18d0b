title: All machines advertise one peer URL, and so register under one ID
etcd-version: "3.5"
discovery: { tokens: [0123456789abcdef0123456789abcdef] }
cluster: { size: 2, bootstrap: discovery, flags: [--initial-advertise-peer-urls=http://localhost:2380] }
steps:
  # Fix: a peer URL for each member. The wrong one stays registered, so also use a new token.
  - { at: 6s, stop: [m1, m2] }
  - { at: 7s, wipe: [m1, m2] }
  - { at: 8s, boot: { machine: m1, flags: [--initial-advertise-peer-urls=http://10.10.10.1:2380, "--discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdef"] } }
  - { at: 8s, boot: { machine: m2, flags: [--initial-advertise-peer-urls=http://10.10.10.2:2380, "--discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdef"] } }
  - { at: 14s, etcdctl: put orders 42 }
expect:
  - { by: 5s, journal: "member has been registered with discovery service" }
  - { at: 16s, healthy: true, on: m2, store: { orders: "42" } }
duration: 16s
