title: An added member is started with --initial-cluster-state=new
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: { run: member add m2 --learner --peer-urls=http://10.10.10.2:2380, to: m1 } }
  - { at: 5s, boot: { machine: m2, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=new] } }
  # Fix: the wrong start has written a log of another cluster, so the flag alone does not help.
  - { at: 10s, stop: m2 }
  - { at: 12s, move-dir: { machine: m2, path: m2.etcd, new-path: m2.old } }
  - { at: 13s, boot: { machine: m2, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=existing] } }
  - { at: 19s, etcdctl: { run: member promote $m2, to: m1 } }
expect:
  - { by: 9s, on: m2, journal: "cluster ID mismatch" }
  - { at: 21s, healthy: true, on: m2, store: { orders: "42" } }
duration: 21s
