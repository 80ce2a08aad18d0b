title: A value exceeds the request limit
etcd-version: "3.5"
cluster: { size: 1, flags: [--max-request-bytes=100] }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: &large put report 0123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789, as: refused }
  # Fix: raise the limit, on every member.
  - { at: 6s, reboot: { machine: m1, flags: [--max-request-bytes=1572864] } }
  - { at: 10s, etcdctl: *large }
expect:
  - { at: 5s, response: refused, exit-code: 1, output: { contains: "request is too large" } }
  - { at: 11s, healthy: true, on: m1, store: { orders: "42" } }
duration: 11s
