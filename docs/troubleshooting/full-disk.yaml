title: The disk is full when a member restarts
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 0s, full-disk: m1, as: full }
  # Fix: free some space, and start etcd again.
  - { at: 5s, heal: full }
  - { at: 6s, reboot: m1 }
  - { at: 11s, etcdctl: put orders 42 }
expect:
  - { by: 4s, on: m1, journal: "no space left on device" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
