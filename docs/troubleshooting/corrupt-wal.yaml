title: The log of the only member is damaged
description: "There is no other member to copy the data from."
etcd-version: "3.4"
cluster: 1
steps:
  - { at: 6s, etcdctl: put orders 42 }
  - { at: 8s, kill: m1 }
  - { at: 9s, corrupt-disk: m1 }
expect:
  - { by: 20s, on: m1, journal: "crc mismatch" }
duration: 20s
