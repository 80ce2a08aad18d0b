title: The leader is cut off
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 8s, isolate: leader }
duration: 80s
