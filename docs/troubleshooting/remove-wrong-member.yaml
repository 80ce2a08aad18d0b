title: A working member is removed while another is down
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, stop: m3 }
  - { at: 12s, etcdctl: { run: member remove $m2, to: m1 }, as: refused }
  # Fix: bring m3 back first, and wait for it to be connected for 5 s.
  - { at: 14s, boot: m3 }
  - { at: 22s, etcdctl: { run: member remove $m2, to: m1 } }
  - { at: 24s, stop: m2 }
expect:
  - { at: 13s, response: refused, exit-code: 1, output: { contains: "unhealthy cluster" } }
  - { at: 32s, healthy: true, members: [m1, m3], on: m3, store: { orders: "42" } }
duration: 32s
