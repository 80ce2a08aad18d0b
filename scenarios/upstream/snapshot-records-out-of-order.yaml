title: A member cannot restart after two snapshots have overlapped
etcd-version: "3.7"
expected-failure: snapshot-records-out-of-order
cluster: { size: 3, flags: [--snapshot-count=20] }
limits: { catch-up-entries: 2, inflight-messages: 4 }
steps:
  - { at: 6s, etcdctl: move-leader $m1 }
  - { at: 7s, slow-disk: { machine: m3, file: snapshot, by: 20s }, duration: 1s }
  - { at: 7s, etcdctl: { run: put k 1, to: m1 }, repeat: 15, every: 10ms }
  - { at: 8s, partition: [[m1, m2], [m3]], duration: 10s }
  - { at: 16s, etcdctl: { run: put k 2, to: m1 }, repeat: 30, every: 10ms }
  - { at: 30s, etcdctl: { run: put k 3, to: m3 } }
  - { at: 31s, reboot: m3 }
expect:
  - { at: 30.5s, healthy: true }
  - { at: 45s, healthy: true }
duration: 45s
