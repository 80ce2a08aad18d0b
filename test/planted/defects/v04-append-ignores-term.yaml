title: A deposed leader returns with entries of its own, two elections later
etcd-version: "0.4"
cluster: { size: 3, boot-at: [0s, 2s, 4s] }
steps:
  - { at: 8s, isolate: m1, duration: 8s }
  - { at: 8.1s, put: { key: /a, value: lost, to: m1, timeout: 1s }, allow-failure: true }
  - { at: 12s, partition: [[m2], [m3]], duration: 1s }
duration: 25s
