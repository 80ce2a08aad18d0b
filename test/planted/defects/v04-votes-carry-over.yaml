title: Two of five members are cut off together
etcd-version: "0.4"
cluster: { size: 5, boot-at: [0s, 2s, 3s, 4s, 5s] }
steps:
  - { at: 12s, partition: [[m1, m2, m3], [m4, m5]] }
duration: 25s
