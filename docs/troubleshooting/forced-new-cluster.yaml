title: One member is started with --force-new-cluster, and the others return
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, crash: [m2, m3], duration: 6s }
  - { at: 6s, reboot: { machine: m1, flags: [--force-new-cluster] } }
  # Fix: keep the cluster of m1, and take the flag away. `join` empties a machine and adds it.
  - { at: 17s, stop: [m2, m3] }
  - { at: 18s, reboot: { machine: m1, flags: [] } }
  - { at: 22s, join: [m2, m3] }
expect:
  - { by: 16s, on: m2, journal: "permanently removed from the cluster" }
  - { at: 42s, healthy: true, members: [m1, m2, m3], on: m3, store: { orders: "42" } }
duration: 42s
