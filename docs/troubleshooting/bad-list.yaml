title: An entry of --initial-cluster has no scheme
etcd-version: "3.5"
cluster: { size: 1, flags: [--initial-cluster=m1=10.10.10.1:2380] }
steps:
  # Fix: write each entry as NAME=http://HOST:PORT.
  - { at: 5s, reboot: { machine: m1, flags: ["--initial-cluster=m1=http://10.10.10.1:2380"] } }
  - { at: 11s, etcdctl: put orders 42 }
expect:
  - { by: 4s, on: m1, journal: "error setting up initial cluster" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
