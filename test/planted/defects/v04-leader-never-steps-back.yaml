title: A member misses entries and an election
etcd-version: "0.4"
cluster: { size: 5, boot-at: [0s, 2s, 3s, 4s, 5s] }
steps:
  - { at: 8s, crash: m5, duration: 6s }
  - { at: 10s, crash: m1 }
duration: 70s
