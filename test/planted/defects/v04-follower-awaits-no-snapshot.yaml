title: The leader is lost for good, and no member has received a snapshot
etcd-version: "0.4"
allow-etcd-failure: true
cluster: { size: 3, boot-at: [0s, 2s, 4s] }
steps:
  - { at: 10s, crash: m1, duration: forever }
  - { at: 12s, audit: true }
duration: 20s
