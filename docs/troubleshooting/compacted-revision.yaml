title: A client asks for a revision that has been compacted
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: put invoices 7 }
  - { at: 5s, etcdctl: compaction $revision }
  - { at: 6s, etcdctl: get orders --rev=2, as: refused }
  # Fix: read the current state, and continue from its revision.
  - { at: 8s, etcdctl: get orders }
expect:
  - { at: 7s, response: refused, exit-code: 1, output: { contains: "required revision has been compacted" } }
  - { at: 9s, healthy: true, on: m1, store: { orders: "42" } }
duration: 9s
