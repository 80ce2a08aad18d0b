title: A member has lost its disk
description: "Its data directory is empty, and it has no other one."
etcd-version: "3.4"
cluster: 3
steps:
  - { at: 6s, etcdctl: put orders 42 }
  - { at: 8s, crash: { machine: m3, disk: wiped }, duration: 1s }
expect:
  - { by: 12s, on: m3, journal: "has already been bootstrapped" }
duration: 12s
