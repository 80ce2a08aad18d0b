title: The leader removes itself
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 10s, remove-member: leader }
duration: 90s
