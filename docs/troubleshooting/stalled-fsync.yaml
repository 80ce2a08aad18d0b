title: An fsync of the WAL takes over a second
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, slow-disk: { machine: m1, by: 2s, file: wal }, as: slow }
  - { at: 5s, etcdctl: put invoices 7 }
  # Fix: a disk that keeps up.
  - { at: 10s, heal: slow }
  - { at: 12s, etcdctl: { run: put invoices 8, timeout: 100ms } }
expect:
  - { by: 9s, on: m1, journal: "slow fdatasync" }
  - { never: { journal: { contains: slow fdatasync } }, since: 12s }
  - { at: 15s, healthy: true, on: m1, store: { orders: "42", invoices: "8" } }
duration: 15s
