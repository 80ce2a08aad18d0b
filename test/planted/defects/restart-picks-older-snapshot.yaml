title: A member finishes a slow snapshot just before it receives one
etcd-version: "3.7"
cluster: { size: 3, flags: [--snapshot-count=20] }
limits: { catch-up-entries: 2, inflight-messages: 4 }
allow-etcd-failure: true
steps:
  - { at: 6s, etcdctl: move-leader $m1 }
  - { at: 7s, slow-disk: { machine: m3, file: snapshot, by: 10s }, duration: 1s }
  - { at: 7s, etcdctl: { run: put k 1, to: m1 }, repeat: 15, every: 10ms }
  - { at: 8s, partition: [[m1, m2], [m3]], duration: 10s }
  - { at: 16s, etcdctl: { run: put k 2, to: m1 }, repeat: 30, every: 10ms }
  - { at: 30s, etcdctl: { run: put k 3, to: m3 } }
  - { at: 31s, reboot: m3 }
duration: 45s
