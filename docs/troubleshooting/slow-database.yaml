title: The disk of a follower's database is slow
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 7s, slow-disk: { machine: m3, by: 5s, file: database }, as: slow }
  - { at: 8s, etcdctl: { run: put invoices 7, to: m1 } }
  - { at: 9s, etcdctl: { run: put invoices 8, to: m3, timeout: 10s }, as: refused }
  # Fix: use the other members, and give this one a disk that keeps up.
  - { at: 17s, etcdctl: { run: put invoices 9, to: m2 } }
  - { at: 17s, heal: slow }
expect:
  - { at: 17s, response: refused, exit-code: 1, output: { contains: "etcdserver: request timed out" } }
  - { by: 25s, on: m3, journal: "apply request took too long" }
  - { at: 25s, healthy: true, on: m3, store: { orders: "42", invoices: "9" } }
duration: 25s
