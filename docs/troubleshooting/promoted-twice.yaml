title: "\"member promote\" is repeated"
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, join: { machine: m2, learner: true } }
  - { at: 10s, etcdctl: { run: member promote $m2, to: m1 } }
  - { at: 12s, etcdctl: { run: member promote $m2, to: m1 }, as: refused }
  # Fix: the member list shows that m2 votes, so there is nothing left to do.
  - { at: 14s, etcdctl: { run: member list, to: m1 }, as: list }
expect:
  - { at: 13s, response: refused, exit-code: 1, output: { contains: "can only promote a learner member" } }
  - { at: 15s, response: list, output: { matches: "started, m2, .*, false" } }
  - { at: 15s, healthy: true, on: m2, store: { orders: "42" } }
duration: 15s
