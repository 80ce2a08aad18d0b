title: Two leaders take turns, and a learner is connected to both
etcd-version: "3.6"
cluster: 2
steps:
  - { at: 10s, join: { machine: m3, learner: true } }
  - { at: 20.5s, etcdctl: { run: move-leader $m1, to: [m1, m2] } }
  - { at: 40.5s, etcdctl: { run: move-leader $m2, to: [m1, m2] } }
  - { at: 60.5s, etcdctl: { run: move-leader $m1, to: [m1, m2] } }
  - { at: 80.5s, etcdctl: { run: move-leader $m2, to: [m1, m2] } }
duration: 100s
