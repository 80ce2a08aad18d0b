title: Only one of three initial members has started
etcd-version: "3.5"
cluster: { size: 3, boot-at: [0s, 12s, 12s] }
steps:
  # Fix: the others boot at 12s, with the same list.
  - { at: 19s, etcdctl: put orders 42 }
expect:
  - { at: 11s, leader: none }
  - { by: 11s, on: m1, journal: "failed to publish local member" }
  - { at: 21s, healthy: true, on: m1, store: { orders: "42" } }
duration: 21s
