title: A learner was never promoted
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, join: { machine: m2, learner: true } }
  - { at: 8s, etcdctl: { run: put invoices 7, to: m2, timeout: 1s }, as: refused }
  # Fix: promote it.
  - { at: 11s, etcdctl: { run: member promote $m2, to: m1 } }
  - { at: 12s, etcdctl: { run: put invoices 7, to: m2 } }
expect:
  - { at: 10s, response: refused, exit-code: 1, output: { contains: "rpc not supported for learner" } }
  - { at: 14s, healthy: true, on: m2, store: { orders: "42" } }
duration: 14s
