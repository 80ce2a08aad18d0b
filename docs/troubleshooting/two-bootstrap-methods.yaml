title: A member has both --initial-cluster and --discovery-srv
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--discovery-srv=example.com] } }
  # Fix: keep only --initial-cluster.
  - { at: 8s, reboot: { machine: m1, flags: [] } }
expect:
  - { by: 7s, on: m1, journal: "multiple discovery or bootstrap flags are set" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
