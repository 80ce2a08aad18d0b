title: A member's data directory is replaced by an older copy
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, stop: m3, duration: 3s }
  - { at: 6s, copy-dir: { machine: m3, path: m3.etcd, new-path: m3.copy } }
  - { at: 11s, etcdctl: put orders 42 }
  - { at: 12s, etcdctl: put invoices 7 }
  - { at: 13s, stop: m3 }
  - { at: 15s, move-dir: { machine: m3, path: m3.etcd, new-path: m3.newer } }
  - { at: 15s, move-dir: { machine: m3, path: m3.copy, new-path: m3.etcd } }
  - { at: 16s, boot: m3 }
  # Fix: m1 and m2 have a quorum, so replace m3.
  - { at: 21s, stop: m3 }
  - { at: 22s, move-dir: { machine: m3, path: m3.etcd, new-path: m3.old } }
  - { at: 23s, etcdctl: { run: member remove $m3, to: m1 } }
  - { at: 24s, etcdctl: { run: member add m3 --learner --peer-urls=http://10.10.10.3:2380, to: m1 } }
  - { at: 25s, boot: { machine: m3, flags: [--initial-cluster-state=existing] } }
  - { at: 31s, etcdctl: { run: member promote $m3, to: m1 } }
expect:
  - { by: 20s, on: m3, journal: "Was the raft log corrupted, truncated, or lost?" }
  - { at: 33s, healthy: true, on: m3, store: { orders: "42" } }
duration: 33s
