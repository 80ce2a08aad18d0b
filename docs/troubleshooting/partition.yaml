title: No side of a partition has a majority
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, partition: [[m1], [m2], [m3]], as: cut }
  # Fix: repair the network, and change nothing in etcd.
  - { at: 10s, heal: cut }
expect:
  - { at: 9s, leader: none }
  - { at: 22s, healthy: true, on: m1, store: { orders: "42" } }
duration: 22s
