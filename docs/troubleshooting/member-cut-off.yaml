title: A client uses only a member that is cut off
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, isolate: m3, as: cut }
  - { at: 9s, etcdctl: { run: get orders, from: operator, to: m3, timeout: 1s }, as: refused }
  # Fix: use another member until the network is repaired.
  - { at: 12s, etcdctl: { run: get orders, from: operator, to: m1 } }
  - { at: 13s, heal: cut }
expect:
  - { at: 11s, response: refused, exit-code: 1, output: { contains: "context deadline exceeded" } }
  - { at: 24s, healthy: true, on: m3, store: { orders: "42" } }
duration: 24s
