title: A learner is added before the previous one is promoted
etcd-version: "3.5"
cluster: { size: 1, spares: 2 }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, join: { machine: m2, learner: true } }
  - { at: 9s, etcdctl: { run: member add m3 --learner --peer-urls=http://10.10.10.3:2380, to: m1 }, as: refused }
  # Fix: promote the first learner, and then add the next.
  - { at: 11s, promote: m2 }
  - { at: 13s, join: { machine: m3, learner: true } }
  - { at: 14s, promote: m3 }
expect:
  - { at: 10s, response: refused, exit-code: 1, output: { contains: "too many learner members" } }
  - { at: 25s, healthy: true, on: m3, store: { orders: "42" } }
duration: 25s
