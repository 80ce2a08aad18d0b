title: A member cannot restart after two snapshots have overlapped
description: A member is slow to save its own snapshot, and receives a newer one meanwhile. From which does it restart?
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
narration:
  - step: 1
    text: A cluster commits some writes. m3 begins to save a snapshot, which takes 20 s, and falls behind during a partition.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: The leader sends a newer snapshot, and m3 records that in its WAL. Then it finishes its own, whose record comes last. m3 is healthy, and accepts a write.
    when: { kind: raft.snapshot-taken, machine: m3 }
  - step: 3
    text: After a reboot, 3.7 reads the log from the last record. It meets the gap that the newer snapshot has covered, and exits at every start.
    when: { kind: action.applied, action.kind: reboot }
takeaway: A healthy member can have a WAL that it cannot read. Restart one member at a time, and wait for each.
duration: 45s
