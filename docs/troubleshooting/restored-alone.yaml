title: A snapshot is restored on one member of a running cluster
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: { run: snapshot save backup.db, from: m1 } }
  - { at: 6s, etcdutl: { run: "snapshot restore backup.db --name=m3 --data-dir=restored --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380 --initial-advertise-peer-urls=http://10.10.10.3:2380", from: m3 } }
  - { at: 6.5s, etcdctl: { run: move-leader $m1, to: leader } }
  - { at: 7s, reboot: { machine: m3, flags: [--data-dir=restored] } }
  # Fix: m1 and m2 have a quorum, so replace m3.
  - { at: 13s, stop: m3 }
  - { at: 15s, etcdctl: { run: member remove $m3, to: m1 } }
  - { at: 16s, etcdctl: { run: member add m3 --learner --peer-urls=http://10.10.10.3:2380, to: m1 } }
  - { at: 17s, boot: { machine: m3, flags: [--data-dir=empty, --initial-cluster-state=existing] } }
  - { at: 23s, etcdctl: { run: member promote $m3, to: m1 } }
expect:
  - { by: 12s, on: m3, journal: "Was the raft log corrupted, truncated, or lost?" }
  - { at: 25s, healthy: true, on: m3, store: { orders: "42" } }
duration: 25s
