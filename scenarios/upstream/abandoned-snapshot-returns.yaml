title: A restart undoes a forced start, because an abandoned snapshot has become valid
description: A member fails while it receives a snapshot, and is forced into a cluster of its own. Does that cluster survive a restart?
etcd-version: "3.6"
expected-failure: abandoned-snapshot-returns
cluster: 3
limits: { catch-up-entries: 2 }
steps:
  - { at: 6s, etcdctl: move-leader $m1 }
  - { at: 7s, stop: m3, duration: 4s }
  - { at: 9s, etcdctl: { run: put owner old, to: m1 }, repeat: 110, every: 10ms }
  - { at: 11s, when: { kind: disk.step, machine: m3, step: receive-record }, crash: m3 }
  - { at: 16s, crash: [m1, m2] }
  - { at: 17s, boot: { machine: m3, flags: [--force-new-cluster] } }
  - { at: 23s, etcdctl: { run: put owner new, to: m3 }, repeat: 120, every: 10ms }
  - { at: 26s, reboot: { machine: m3, flags: [] } }
expect:
  - { at: 25s, healthy: true }
  - { at: 40s, healthy: true }
narration:
  - step: 1
    text: m3 misses many writes, and gets a snapshot. It loses power when its WAL has the record of that snapshot, but not the commit index that makes the record valid.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: The other machines are lost, and m3 is forced into a cluster of its own. It ignores the record, and its commit index grows past it.
    when: { kind: action.applied, action.kind: boot }
    collapse: true
  - step: 3
    text: At the next start the record is valid. m3 takes its voters from that snapshot, and waits for the votes of the members that it has removed.
    when: { kind: action.applied, action.kind: reboot }
takeaway: A forced start keeps whatever the old cluster has left in the data directory. A restore from the member's database starts with new files.
duration: 40s
