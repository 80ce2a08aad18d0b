title: A follower forwards a promotion without the caller's token
etcd-version: "3.4"
cluster: { size: 2, spares: 1 }
steps:
  - { at: 8s, etcdctl: put orders 42 }
  - { at: 12s, join: { machine: m3, learner: true } }
  - { at: 20s, etcdctl: "user add root:secret" }
  - { at: 21s, etcdctl: user grant-role root root }
  - { at: 22s, etcdctl: move-leader $m1 }
  - { at: 23s, etcdctl: { run: auth enable, to: m1 } }
  - { at: 25s, etcdctl: { run: "member promote $m3 --user root:secret", to: m2 }, as: forwarded }
  # Fix: send the command to the leader.
  - { at: 31s, etcdctl: { run: "member promote $m3 --user root:secret", to: m1 } }
expect:
  - { at: 31s, response: forwarded, exit-code: 1, output: { contains: context deadline exceeded } }
  - { at: 31s, on: m1, journal: { contains: user name is empty } }
  - { at: 33s, healthy: true, on: m3, store: { orders: "42" } }
duration: 33s
