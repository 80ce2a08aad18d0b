title: The initial members have different lists, and none has a quorum
etcd-version: "3.5"
cluster: 2
machines:
  - { name: m2, etcd: { flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380"] } }
steps:
  # Fix: no write was ever committed, so bootstrap again with one list and empty directories.
  - { at: 6s, stop: [m1, m2] }
  - { at: 8s, move-dir: { machine: m1, path: m1.etcd, new-path: m1.old } }
  - { at: 8s, move-dir: { machine: m2, path: m2.etcd, new-path: m2.old } }
  - { at: 9s, boot: { machine: [m1, m2], flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380"] } }
  - { at: 15s, etcdctl: put orders 42 }
expect:
  - { by: 5s, on: m2, journal: "cluster ID mismatch" }
  - { at: 5s, leader: none }
  - { at: 17s, healthy: true, on: m2, store: { orders: "42" } }
duration: 17s
