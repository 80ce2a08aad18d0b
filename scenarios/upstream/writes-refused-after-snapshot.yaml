title: A member that has caught up refuses writes
description: A member misses many writes, and receives a snapshot. The cluster is idle by then. Can a client write through that member?
etcd-version: "3.7"
expected-failure: writes-refused-after-snapshot
# With its own limits, real etcd needs about 7,000 writes in place of these 40.
limits: { apply-backlog: 20, catch-up-entries: 5, inflight-messages: 4 }
cluster: { size: 3, flags: [--snapshot-count=10] }
steps:
  - { at: 6s, etcdctl: move-leader $m1 }
  - { at: 7s, pause: m3, duration: 3s }
  - { at: 8s, put: { key: /a, value: "1", to: m1 }, repeat: 40, every: 10ms }
  - { at: 20s, put: { key: /b, value: "2", to: m3 } }
expect:
  - { at: 19s, healthy: true }
narration:
  - step: 1
    text: Three members form a cluster, and m1 leads it.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: m3 is paused during many writes, and the leader discards those entries from its log.
    when: { kind: action.applied, action.kind: pause }
  - step: 3
    text: m3 catches up from a snapshot. That raises its commit index, but not the index of its last applied entry.
    when: { kind: raft.snapshot-restored, machine: m3 }
  - step: 4
    text: m3 takes the gap for a backlog, and answers "too many requests". Only another entry would close the gap.
    when: { kind: action.applied, action.kind: etcdctl }
takeaway: After a member has received a snapshot, send one write through another member.
duration: 21s
