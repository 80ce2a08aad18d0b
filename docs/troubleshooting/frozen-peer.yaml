title: A new member does not start while one of the others is frozen
etcd-version: "3.5"
cluster: { size: 3, spares: 1 }
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 10s, etcdctl: { run: member add m4 --learner --peer-urls=http://10.10.10.4:2380, to: m1 } }
  - { at: 11s, pause: m3, as: frozen }
  - { at: 12s, boot: { machine: m4, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380", --initial-cluster-state=existing] } }
  - { at: 40s, etcdctl: { run: member list, to: m1 }, as: list }
  # Fix: get the frozen member running again.
  - { at: 42s, heal: frozen }
  - { at: 48s, etcdctl: { run: member promote $m4, to: m1 } }
expect:
  - { at: 41s, response: list, output: { contains: unstarted } }
  - { at: 50s, healthy: true, on: m4, store: { orders: "42" } }
duration: 50s
