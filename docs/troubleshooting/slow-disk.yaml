title: The leader's disk is too slow
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, slow-disk: { machine: leader, by: 600ms }, as: slow }
  - { at: 6s, etcdctl: put invoices 7 }
  - { at: 8s, etcdctl: put invoices 8 }
  # Fix: give etcd a disk that keeps up.
  - { at: 12s, heal: slow }
  - { at: 14s, etcdctl: put invoices 9 }
expect:
  - { by: 11s, journal: "failed to send out heartbeat on time" }
  - { never: { journal: { contains: heartbeat on time } }, since: 14s }
  - { at: 16s, healthy: true, on: m1, store: { orders: "42" } }
duration: 16s
