title: A second leader takes over
etcd-version: "0.4"
cluster: { size: 3, boot-at: [0s, 2s, 4s] }
steps:
  - { at: 8s, crash: m1 }
duration: 60s
