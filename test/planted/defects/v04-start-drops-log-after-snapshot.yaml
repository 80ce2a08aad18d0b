title: A standby returns, and starts from its snapshot
etcd-version: "0.4"
cluster: { size: 3, boot-at: [0s, 2s, 4s], flags: [-snapshot-count=40] }
steps:
  - { at: 28s, put: { key: /a, value: "1" } }
  - { at: 30s, remove-member: m3 }
duration: 40s
