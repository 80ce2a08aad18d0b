title: A learner that missed its promotion is needed for an election
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 10s, join: { machine: m4, learner: true } }
  - { at: 20s, isolate: m4, duration: 5s }
  - { at: 20.1s, etcdctl: { run: member promote $m4, to: m1 } }
  - { at: 22s, crash: m1 }
duration: 95s
