title: A new machine uses the token of a cluster that is gone, and becomes a proxy
etcd-version: "3.5"
discovery: { size: 1, tokens: [0123456789abcdef0123456789abcdef] }
cluster: { size: 1, spares: 1, bootstrap: discovery }
steps:
  - { at: 5s, crash: { machine: m1, disk: wiped } }
  - { at: 6s, boot: m2 }
  # Fix: a new token. The directory of a proxy must be emptied too, or it stays a proxy.
  - { at: 11s, stop: m2 }
  - { at: 12s, wipe: m2 }
  - { at: 13s, boot: { machine: m2, flags: ["--discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdef"] } }
  - { at: 19s, etcdctl: { run: put orders 42, to: m2 } }
  - { at: 20s, join: m1 }
expect:
  - { by: 10s, on: m2, journal: "cluster is full" }
  - { at: 38s, healthy: true, on: m2, store: { orders: "42" } }
duration: 38s
