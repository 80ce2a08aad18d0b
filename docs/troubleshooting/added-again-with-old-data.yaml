title: A member is removed and added again, but keeps its old data directory
etcd-version: "3.5"
cluster: 2
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 8s, etcdctl: { run: member remove $m2, to: m1 } }
  - { at: 13s, etcdctl: { run: member add m2 --peer-urls=http://10.10.10.2:2380, to: m1 } }
  - { at: 14s, reboot: m2 }
  # Fix: m1 has every write. Start m2 on an empty directory, as the member that was added.
  - { at: 18s, stop: m2 }
  - { at: 19s, move-dir: { machine: m2, path: m2.etcd, new-path: m2.old } }
  - { at: 20s, boot: { machine: m2, flags: [--initial-cluster-state=existing] } }
expect:
  - { by: 17s, since: 14s, on: m2, journal: "permanently removed from the cluster" }
  - { at: 17s, leader: none }
  - { at: 30s, healthy: true, on: m2, store: { orders: "42" } }
duration: 30s
