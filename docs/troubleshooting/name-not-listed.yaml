title: The member's name is not in --initial-cluster
etcd-version: "3.5"
cluster: { size: 1, flags: [--name=db1] }
steps:
  # Fix: use the name that the list has.
  - { at: 5s, reboot: { machine: m1, flags: [--name=m1] } }
  - { at: 11s, etcdctl: put orders 42 }
expect:
  - { by: 4s, on: m1, journal: "couldn't find local name" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
