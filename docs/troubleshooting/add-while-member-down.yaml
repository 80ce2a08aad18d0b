title: A replacement is added before the dead member is removed
etcd-version: "3.5"
cluster: { size: 3, spares: 1 }
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, stop: m3 }
  - { at: 12s, etcdctl: { run: member add m4 --peer-urls=http://10.10.10.4:2380, to: m1 }, as: refused }
  # Fix: remove the dead member first.
  - { at: 14s, etcdctl: { run: member remove $m3, to: m1 } }
  - { at: 15s, join: m4 }
expect:
  - { at: 13s, response: refused, exit-code: 1, output: { contains: "unhealthy cluster" } }
  - { at: 24s, healthy: true, on: m4, store: { orders: "42" } }
duration: 24s
