title: The first voter starts again after the second has been forced into a cluster of its own
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 6s, join: { machine: m2, learner: true } }
  - { at: 18s, promote: m2 }
  - { at: 20s, etcdctl: put /a 1 }
  - { at: 22s, crash: [m1, m2] }
  - { at: 23s, boot: { machine: m2, flags: [--force-new-cluster] } }
  - { at: 35s, partition: [[m1], [m2]], duration: 8s }
  - { at: 35s, boot: m1 }
  - { at: 42s, crash: m1 }
duration: 45s
