title: One member of three has lost the snapshot that the leader sent it
etcd-version: "3.6"
cluster: { size: 3, flags: [--snapshot-count=3, --snapshot-catchup-entries=1] }
steps:
  - { at: 3s, stop: m3 }
  - { at: 5s, etcdctl: { run: put orders 42, to: m1 }, repeat: 8, every: 50ms }
  - { at: 6s, boot: m3 }
  - { at: 8s, stop: m3 }
  - { at: 10s, wipe: { machine: m3, file: snapshot } }
  - { at: 11s, boot: m3 }
  # Fix: m1 and m2 have a quorum, so replace m3.
  - { at: 15s, stop: m3 }
  - { at: 16s, move-dir: { machine: m3, path: m3.etcd, new-path: m3.old } }
  - { at: 17s, etcdctl: { run: member remove $m3, to: m1 } }
  - { at: 18s, etcdctl: { run: member add m3 --learner --peer-urls=http://10.10.10.3:2380, to: m1 } }
  - { at: 19s, boot: { machine: m3, flags: [--initial-cluster-state=existing] } }
  - { at: 30s, etcdctl: { run: member promote $m3, to: m1 } }
expect:
  - { by: 14s, on: m3, journal: "wal: slice bounds out of range" }
  - { at: 32s, healthy: true, on: m3, store: { orders: "42" } }
duration: 32s
