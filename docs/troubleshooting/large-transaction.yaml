title: A transaction has more operations than the limit
etcd-version: "3.5"
cluster: { size: 1, flags: [--max-txn-ops=2] }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: &large { run: txn, input: "\nput a 1\nput b 2\nput c 3\n\n\n" }, as: refused }
  # Fix: raise the limit, on every member.
  - { at: 6s, reboot: { machine: m1, flags: [--max-txn-ops=128] } }
  - { at: 10s, etcdctl: *large }
expect:
  - { at: 5s, response: refused, exit-code: 1, output: { contains: "too many operations in txn request" } }
  - { at: 11s, healthy: true, on: m1, store: { orders: "42", c: "3" } }
duration: 11s
