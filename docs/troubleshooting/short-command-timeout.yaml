title: A physical compaction takes longer than etcdctl waits
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, slow-disk: { machine: m1, by: 3s, file: database }, as: slow }
  - { at: 5s, etcdctl: compaction --physical $revision, as: impatient }
  # Fix: let the first one end, and give the next more time.
  - { at: 30s, etcdctl: put invoices 7 }
  - { at: 40s, etcdctl: compaction --physical --command-timeout=1m $revision, as: patient }
  - { at: 60s, heal: slow }
expect:
  - { at: 11s, response: impatient, exit-code: 1, output: { contains: "context deadline exceeded" } }
  - { at: 60s, response: patient, exit-code: 0 }
  - { at: 70s, healthy: true, on: m1, store: { orders: "42" } }
duration: 70s
