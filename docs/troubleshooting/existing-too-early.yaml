title: An initial member has the state "existing" before the cluster has had a leader
etcd-version: "3.5"
cluster: { size: 2, boot-at: [0s, 3s] }
machines:
  - { name: m2, etcd: { flags: [--initial-cluster-state=existing] } }
steps:
  # Fix: every initial member starts with "new".
  - { at: 15s, reboot: { machine: m2, flags: [--initial-cluster-state=new] } }
  - { at: 22s, etcdctl: put orders 42 }
expect:
  - { by: 14s, on: m2, journal: "incompatible with current running cluster" }
  - { at: 24s, healthy: true, on: m2, store: { orders: "42" } }
duration: 24s
