title: A restart brings back overwritten entries, and acknowledged writes are lost
description: A former leader takes a snapshot, and restarts. Does its vote still protect the writes that it has acknowledged?
etcd-version: "3.7"
expected-failure: overwritten-entries-return
cluster: { size: 3, flags: [--snapshot-count=30] }
steps:
  - { at: 5s, etcdctl: put warm 1, repeat: 30, every: 10ms }
  - { at: 6s, etcdctl: move-leader $m1 }
  - { at: 7s, partition: [[m1], [m2, m3]], duration: 6s }
  - { at: 7.01s, etcdctl: { run: put x x, to: m1, timeout: 1s }, repeat: 40, every: 1ms, allow-failure: true }
  - { at: 17s, etcdctl: move-leader $m2 }
  - { at: 18s, crash: m3, duration: 6s }
  # The writes that follow m1's snapshot find no member running.
  - { at: 19s, etcdctl: { run: put k v, to: m2, timeout: 1s }, repeat: 25, every: 100ms, allow-failure: true }
  - { at: 19s, when: { kind: raft.snapshot-taken, machine: m1 }, after: 10ms, crash: [m1, m2] }
  - { at: 24s, boot: m1 }
  - { at: 34s, etcdctl: { run: get k, to: m3 }, as: read }
narration:
  - step: 1
    text: A cluster forms, and m1 becomes its leader.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: m1 is cut off, and appends 40 entries that never commit. The next leader overwrites them, but they stay in the WAL of m1.
    when: { kind: action.applied, action.kind: partition }
  - step: 3
    text: While m3 is down, m1 and m2 commit the key k. m1 takes a snapshot at its last entry, and both lose power.
    when: { kind: machine.crashed, machine: m3 }
  - step: 4
    text: m1 reads only the entries above its snapshot, which are the overwritten ones. Its log now ends in an old term, so it votes for m3.
    when: { kind: data-dir.read, machine: m1 }
  - step: 5
    text: m3 leads without the acknowledged writes, and finds no key k.
    when: { kind: etcdctl.started, id: read }
takeaway: A WAL keeps overwritten entries, and a snapshot can hide the entries that have replaced them.
duration: 35s
