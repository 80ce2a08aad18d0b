title: A standby returns without a snapshot, and so knows its commit index
etcd-version: "0.4"
cluster: { size: 3, boot-at: [0s, 2s, 4s] }
steps:
  - { at: 10s, remove-member: m3 }
duration: 20s
