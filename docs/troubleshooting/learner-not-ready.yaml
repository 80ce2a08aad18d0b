title: A learner is promoted before it has started
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: { run: member add m2 --learner --peer-urls=http://10.10.10.2:2380, to: m1 } }
  - { at: 5s, etcdctl: { run: member promote $m2, to: m1 }, as: refused }
  # Fix: start it, let it catch up, and promote it then.
  - { at: 7s, boot: { machine: m2, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=existing] } }
  - { at: 13s, etcdctl: { run: member promote $m2, to: m1 } }
expect:
  - { at: 6s, response: refused, exit-code: 1, output: { contains: "can only promote a learner member which is in sync with leader" } }
  - { at: 15s, healthy: true, on: m2, store: { orders: "42" } }
duration: 15s
