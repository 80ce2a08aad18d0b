title: A learner joins while a link of two peers is slow, after an unrelated change has failed
allow-etcd-failure: true
cluster: { size: 3, spares: 1 }
steps:
  - { at: 8s, etcdctl: member remove abc, allow-failure: true }
  - { at: 14s, delay: { from: m2, to: m3, by: 1ms }, duration: 5s }
  - { at: 15s, join: { machine: m4, learner: true, timeout: 5s }, allow-failure: true }
duration: 22s
