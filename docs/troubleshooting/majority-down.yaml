title: Two of three members are down, and the third restarts
etcd-version: "3.4"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, crash: [m2, m3] }
  - { at: 8s, reboot: m1 }
  # Fix: start the others on their own data directories.
  - { at: 20s, boot: [m2, m3] }
expect:
  - { by: 19s, on: m1, journal: "publish error: etcdserver: request timed out" }
  - { at: 19s, leader: none }
  - { at: 30s, healthy: true, on: m3, store: { orders: "42" } }
duration: 30s
