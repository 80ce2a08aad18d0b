title: A member of a 3.6 cluster is started with 3.5
etcd-version: "3.6"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 8s, upgrade: { machine: m1, to: "3.5" } }
  # Fix: go back to the newer version. The data is intact.
  - { at: 12s, upgrade: { machine: m1, to: "3.6" } }
  - { at: 13s, reboot: m1 }
expect:
  - { by: 11s, on: m1, journal: "invalid downgrade; server version is lower" }
  - { at: 18s, healthy: true, on: m1, store: { orders: "42" } }
duration: 18s
