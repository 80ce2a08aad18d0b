title: A member joins while the first of its peers is down
etcd-version: "3.5"
cluster: { size: 3, flags: [--strict-reconfig-check=false] }
allow-etcd-failure: true
steps:
  - { at: 8s, etcdctl: move-leader $m2 }
  - { at: 10s, crash: m1 }
  - { at: 12s, join: { machine: m4, learner: true }, allow-failure: true }
duration: 2m
