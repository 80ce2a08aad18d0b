# Exempt without the defect: overwritten-entries-return
title: A member restarts with entries that a known bug has brought back
etcd-version: "3.7"
cluster: { size: 3, flags: [--snapshot-count=30] }
steps:
  - { at: 5s, etcdctl: put warm 1, repeat: 30, every: 10ms }
  - { at: 6s, etcdctl: move-leader $m1 }
  - { at: 7s, partition: [[m1], [m2, m3]], duration: 6s }
  - { at: 7.01s, etcdctl: { run: put x x, to: m1, timeout: 1s }, repeat: 40, every: 1ms, allow-failure: true }
  - { at: 17s, etcdctl: move-leader $m2 }
  - { at: 18s, crash: m3, duration: 6s }
  - { at: 19s, etcdctl: { run: put k v, to: m2, timeout: 1s }, repeat: 25, every: 100ms, allow-failure: true }
  - { at: 19s, when: { kind: raft.snapshot-taken, machine: m1 }, after: 10ms, crash: [m1, m2] }
  - { at: 24s, boot: m1 }
  - { at: 34s, etcdctl: { run: get k, to: m3 } }
  - { at: 34.9s, boot: m2 }
duration: 35s
