title: A member that joins an idle cluster never becomes ready
description: A cluster has had many writes, and is idle now. A learner joins it, and there is no fault. When does it serve clients?
etcd-version: "3.7"
expected-failure: joiner-of-idle-cluster
# The entry of step 2 races with the snapshot. Real etcd 3.7.1 got stuck in 7 of 12 joins.
seed: 1
fixed-seed: true
# Real etcd needs no flag, and over 5,000 writes in place of these 40.
limits: { apply-backlog: 20, catch-up-entries: 5 }
cluster: { size: 1, flags: [--snapshot-count=10] }
steps:
  - { at: 4s, put: { key: /a, value: "1" }, repeat: 40, every: 10ms }
  - { at: 6s, join: { machine: m2, learner: true } }
narration:
  - step: 1
    text: m1 commits many writes, and discards those entries from its log.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: m2 joins. It proposes an entry with its name and client URLs, and will serve clients once it has applied that entry.
    when: { kind: action.applied, action.kind: join }
  - step: 3
    text: The leader's snapshot already covers the entry, so m2 never applies it. Its commit index is now far beyond its last applied entry.
    when: { kind: raft.snapshot-restored, machine: m2 }
  - step: 4
    text: m2 tries again, but takes the gap for a backlog, and rejects its own proposal with "too many requests".
    when: { kind: journal.line, machine: m2, text: { contains: too many requests } }
takeaway: If a new member does not become ready, send one write through another member.
duration: 70s
