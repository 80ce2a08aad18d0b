title: A voter is added to a cluster of one, and not started
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: member add m2 --peer-urls=http://10.10.10.2:2380 }
  # Fix: start the new member. The quorum of two needs it.
  - { at: 9s, boot: { machine: m2, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=existing] } }
expect:
  - { at: 8s, leader: none }
  - { at: 24s, healthy: true, on: m2, store: { orders: "42" } }
duration: 24s
