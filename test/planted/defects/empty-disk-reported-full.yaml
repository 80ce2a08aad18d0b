title: A member starts late, after the disk of another was full
cluster: { size: 3, boot-at: [0s, 14s, 0s] }
allow-etcd-failure: true
steps:
  - { at: 0s, full-disk: m1, duration: 2s }
duration: 30s
