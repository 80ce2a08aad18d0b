title: Leaders fail on a slow network, where several members campaign at once
etcd-version: "0.4"
network: { latency: 20ms..25ms }
cluster: { size: 5, boot-at: [0s, 2s, 3s, 4s, 5s] }
steps:
  - { at: 10s, crash: leader, duration: 1s }
  - { at: 14s, crash: leader, duration: 1s }
  - { at: 18s, crash: leader, duration: 1s }
duration: 25s
