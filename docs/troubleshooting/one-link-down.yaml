title: A follower cannot reach the leader, but both reach the third member
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 7s, partition: [[m1], [m3]], as: cut }
  - { at: 12s, etcdctl: { run: get orders, to: m3, timeout: 1s }, as: refused }
  # Fix: until the link is repaired, let the member lead that reaches both.
  - { at: 14s, etcdctl: { run: move-leader $m2, to: m1 } }
  - { at: 17s, etcdctl: { run: put invoices 7, to: m3 } }
  - { at: 19s, heal: cut }
expect:
  - { at: 14s, response: refused, exit-code: 1 }
  - { at: 25s, healthy: true, on: m3, store: { orders: "42" } }
duration: 25s
