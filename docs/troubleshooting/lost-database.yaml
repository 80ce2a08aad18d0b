title: One member of three has lost its database
etcd-version: "3.5"
cluster: { size: 3, flags: [--snapshot-count=3] }
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 8s, stop: m3 }
  - { at: 10s, wipe: { machine: m3, file: database } }
  - { at: 11s, boot: m3 }
  # Fix: m1 and m2 have a quorum, so replace m3.
  - { at: 15s, stop: m3 }
  - { at: 16s, move-dir: { machine: m3, path: m3.etcd, new-path: m3.old } }
  - { at: 17s, etcdctl: { run: member remove $m3, to: m1 } }
  - { at: 18s, etcdctl: { run: member add m3 --learner --peer-urls=http://10.10.10.3:2380, to: m1 } }
  - { at: 19s, boot: { machine: m3, flags: [--initial-cluster-state=existing] } }
  - { at: 30s, etcdctl: { run: member promote $m3, to: m1 } }
expect:
  - { by: 14s, on: m3, journal: "snapshot file doesn't exist" }
  - { at: 32s, healthy: true, on: m3, store: { orders: "42" } }
duration: 32s
