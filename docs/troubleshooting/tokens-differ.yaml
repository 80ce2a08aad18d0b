title: One initial member has another cluster token
etcd-version: "3.5"
cluster: { size: 3, flags: [--initial-cluster-token=prod] }
machines:
  - { name: m3, etcd: { flags: [--initial-cluster-token=test] } }
steps:
  - { at: 5s, etcdctl: { run: put orders 42, to: m1 } }
  # Fix: m3 has never been part of a quorum. Start it with the right token and an empty directory.
  - { at: 7s, stop: m3 }
  - { at: 9s, move-dir: { machine: m3, path: m3.etcd, new-path: m3.old } }
  - { at: 10s, boot: { machine: m3, flags: [--initial-cluster-token=prod] } }
expect:
  - { by: 6s, on: m3, journal: "cluster ID mismatch" }
  - { at: 20s, healthy: true, on: m3, store: { orders: "42" } }
duration: 20s
