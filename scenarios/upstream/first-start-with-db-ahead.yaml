title: After a failed first start, one of two members commits alone
description: The first member loses power at its first start, and then seems to work. What does a second member learn from its log?
etcd-version: "3.7"
expected-failure: first-start-with-db-ahead
cluster: { size: 1, spares: 1 }
steps:
  - { at: 0s, slow-disk: { machine: m1, file: wal, by: 300ms }, duration: 7s }
  - { at: 0s, when: { kind: disk.step, machine: m1, step: database-commit }, crash: { machine: m1, disk: unsynced-lost }, duration: 2s }
  - { at: 15s, join: m2 }
  - { at: 35s, partition: [[m1], [m2]] }
  - { at: 40s, etcdctl: { run: put owner m2, to: m2 }, as: write }
narration:
  - step: 1
    text: Entry 1 adds m1 to its new cluster. The power fails when the database has that entry, and the slow WAL does not.
    when: { kind: process.started, machine: m1, program: etcd }
  - step: 2
    text: etcd 3.7 takes its voters from the database. m1 elects itself and writes another entry 1, so its log never adds it.
    when: { kind: data-dir.read, machine: m1 }
  - step: 3
    text: m2 joins and replays that log. It counts only itself as a voter.
    when: { kind: action.applied, action.kind: join }
  - step: 4
    text: Neither half of a cluster of two has a majority. But m2 elects itself, and acknowledges a write.
    when: { kind: action.applied, action.kind: partition }
takeaway: If the first start of a cluster of one is interrupted, delete the data directory before you try again.
duration: 46s
