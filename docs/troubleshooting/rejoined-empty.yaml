title: A member that lost its disk is started under its old ID
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, stop: m3 }
  - { at: 7s, wipe: m3 }
  - { at: 8s, boot: { machine: m3, flags: [--initial-cluster-state=existing] } }
  # Fix: m1 and m2 have a quorum, so replace m3.
  - { at: 13s, stop: m3 }
  - { at: 14s, move-dir: { machine: m3, path: m3.etcd, new-path: m3.old } }
  - { at: 15s, etcdctl: { run: member remove $m3, to: m1 } }
  - { at: 16s, etcdctl: { run: member add m3 --learner --peer-urls=http://10.10.10.3:2380, to: m1 } }
  - { at: 17s, boot: { machine: m3, flags: [--initial-cluster-state=existing] } }
  - { at: 23s, etcdctl: { run: member promote $m3, to: m1 } }
expect:
  - { by: 12s, on: m3, journal: "Was the raft log corrupted, truncated, or lost?" }
  - { at: 25s, healthy: true, on: m3, store: { orders: "42" } }
duration: 25s
