title: Two entries of --initial-cluster have the same URL
etcd-version: "3.5"
cluster: 2
machines:
  - { name: m1, etcd: { flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.1:2380"] } }
steps:
  # Fix: list each member with its own address.
  - { at: 5s, reboot: { machine: m1, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380"] } }
  - { at: 11s, etcdctl: put orders 42 }
expect:
  - { by: 4s, on: m1, journal: "has duplicate url" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
