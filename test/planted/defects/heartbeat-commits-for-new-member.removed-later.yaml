title: A member of 3.5 is replaced, and its successor is removed later
etcd-version: "3.5"
allow-etcd-failure: true
cluster: 3
steps:
  - { at: 12s, replace-member: m1, duration: 3s, allow-failure: true }
  - { at: 30s, remove-member: m1 }
duration: 40s
