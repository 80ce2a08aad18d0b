title: Every member tries to join, and none bootstraps
etcd-version: "3.5"
cluster: { size: 2, boot-at: [0s, 2s], flags: [--initial-cluster-state=existing] }
steps:
  # Fix: no cluster has ever existed, so bootstrap one.
  - { at: 5s, reboot: { machine: [m1, m2], flags: [--initial-cluster-state=new] } }
  - { at: 11s, etcdctl: put orders 42 }
expect:
  - { by: 4s, on: [m1, m2], journal: "cannot fetch cluster info from peer urls" }
  - { at: 13s, healthy: true, on: [m1, m2], store: { orders: "42" } }
duration: 13s
