title: A member with an old log returns as the leader fails
etcd-version: "0.4"
cluster: { size: 3, boot-at: [0s, 2s, 4s] }
steps:
  - { at: 8s, isolate: m3, duration: 3s }
  - { at: 11s, crash: m1 }
duration: 20s
