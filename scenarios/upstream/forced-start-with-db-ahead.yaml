title: A forced start damages the WAL of a member whose database is ahead
description: A cluster loses power, and only a follower with a slow WAL returns. Can --force-new-cluster recover it?
etcd-version: "3.7"
expected-failure: forced-start-with-db-ahead
cluster: 3
steps:
  - { at: 6s, etcdctl: move-leader $m1 }
  - { at: 7s, slow-disk: { machine: m3, file: wal, by: 2s }, duration: 3s }
  - { at: 7s, etcdctl: { run: put k v, to: m1 }, repeat: 5, every: 100ms }
  - { at: 10s, crash: { machine: [m1, m2, m3], disk: unsynced-lost } }
  - { at: 11s, boot: { machine: m3, flags: [--force-new-cluster] } }
narration:
  - step: 1
    text: A cluster forms, and m1 becomes its leader.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: The WAL of m3 is slow. From 3.6 on, it applies committed entries before it has synced them, so after a power loss only its database has them.
    when: { kind: action.applied, action.kind: slow-disk }
  - step: 3
    text: The forced start appends the removals of m1 and m2 after the index of the database, beyond the end of the log. Raft panics.
    when: { kind: data-dir.read, machine: m3 }
  - step: 4
    text: The WAL now has a gap, so every later start fails too.
    when: { kind: etcd.failed, machine: m3, error: { contains: cannot be repaired } }
takeaway: Copy the data directory before a forced start, or run `etcdutl snapshot restore --skip-hash-check` on its database instead.
duration: 30s
