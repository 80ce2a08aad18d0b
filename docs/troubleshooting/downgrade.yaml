title: A member is started with an older version
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 8s, upgrade: { machine: m1, to: "3.4" } }
  # Fix: go back to the newer version. The data is intact.
  - { at: 12s, upgrade: { machine: m1, to: "3.5" } }
  - { at: 13s, reboot: m1 }
expect:
  - { by: 11s, on: m1, journal: "cluster cannot be downgraded" }
  - { at: 18s, healthy: true, on: m1, store: { orders: "42" } }
duration: 18s
