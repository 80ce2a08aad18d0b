title: All members have the same name
etcd-version: "3.5"
cluster: { size: 2, flags: [--name=etcd, "--initial-cluster=etcd=http://10.10.10.1:2380,etcd=http://10.10.10.2:2380"] }
steps:
  # Fix: give each member its own name, in --name and in the list.
  - { at: 5s, reboot: { machine: m1, flags: [--name=m1, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380"] } }
  - { at: 5s, reboot: { machine: m2, flags: [--name=m2, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380"] } }
  - { at: 11s, etcdctl: put orders 42 }
expect:
  - { by: 4s, on: [m1, m2], journal: "but missing from --initial-advertise-peer-urls" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
