title: The database has reached its quota
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--quota-backend-bytes=1] } }
  - { at: 8s, etcdctl: put invoices 7, as: refused }
  # Fix: discard the history, return the space, raise the quota, and only then clear the alarm.
  - { at: 10s, etcdctl: compaction $revision }
  - { at: 11s, etcdctl: defrag --cluster }
  - { at: 12s, reboot: { machine: m1, flags: [--quota-backend-bytes=4294967296] } }
  - { at: 16s, etcdctl: alarm disarm }
  - { at: 17s, etcdctl: put invoices 7 }
expect:
  - { at: 9s, response: refused, exit-code: 1, output: { contains: "database space exceeded" } }
  - { at: 18s, healthy: true, on: m1, store: { orders: "42" } }
duration: 18s
