title: Quorum loss blocks writes and lease expiry
description: A lease deletes its keys when its TTL (time to live) runs out. What if that happens while most members are down?
source: etcd documentation, "Failure modes"
etcd-version: "3.6"
# With this seed, m1 wins the first election.
seed: "9"
fixed-seed: true
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 9s, etcdctl: { run: lease grant 10, to: m1, from: operator }, as: lease }
  - { at: 10s, etcdctl: { run: put /job mine --lease=$lease, to: m1, from: operator } }
  - { at: 12s, crash: [m2, m3] }
  - { at: 12.1s, etcdctl: { run: put /colour red, to: m1, from: operator }, as: write }
  - { at: 18s, etcdctl: { run: get /job, to: m1, from: operator }, as: read }
  - { at: 25s, etcdctl: { run: get /job --consistency=s, to: m1, from: operator }, as: overdue }
  - { at: 26s, boot: m2 }
  - { at: 32s, etcdctl: { run: get /colour, to: m2, from: operator }, as: committed }
  - { at: 33s, etcdctl: { run: watch /job, to: m1, from: operator }, as: watch }
expect:
  - { at: 11s, leader: m1, followers: [m2, m3] }
  - { at: 15s, leader: none }
  - { at: 18s, response: write, exit-code: 1, output: { contains: deadline exceeded } }
  - { at: 24s, response: read, exit-code: 1, output: { contains: deadline exceeded } }
  - { at: 26s, response: overdue, output: "/job\nmine" }
  - { at: 26s, store: { /colour: null }, on: m1 }
  - { at: 33s, response: committed, output: "/colour\nred" }
  - { always: { store: { /job: mine }, on: m1 }, since: 11s, until: 37s }
  - { by: 42s, response: watch, output: { contains: DELETE } }
narration:
  - step: 1
    text: m1 is the leader. The key /job is attached to a lease with a TTL of ten seconds.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: Two of the three members lose power, so the majority (the quorum) is lost.
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: m1 appends a write to its log, but cannot commit it. m1 steps down, and the client times out.
    when: { kind: action.applied, action.id: write }
    replication: true
    clauses:
      - { text: appends a write, when: { kind: raft.appended, machine: m1 } }
      - { text: steps down, when: { kind: raft.became-follower, machine: m1 } }
      - { text: the client times out, when: { kind: etcdctl.exited, id: write, code: 1 } }
  - step: 4
    text: A default read needs a quorum too. A serializable read uses m1's own copy, and finds /job six seconds past its TTL. Expiry is also a write.
    when: { kind: action.applied, action.id: read }
    clauses:
      - { text: finds /job, when: { kind: etcdctl.exited, id: overdue, code: 0 } }
  - step: 5
    text: m2 comes back, which restores the quorum. m1 has the longer log, so only m1 can win the election.
    when: { kind: machine.powered-on, machine: m2, boot: 2 }
  - step: 6
    text: m1 replicates its uncommitted entry. The write that timed out is committed after all.
    when: { kind: raft.became-leader, machine: m1 }
    replication: true
    clauses:
      - { text: replicates its uncommitted entry, when: { kind: raft.appended, machine: m2 } }
      - { text: is committed after all, when: { kind: raft.applied, machine: m1 } }
  - step: 7
    text: A read returns red. A newly elected leader restarts every TTL, so /job is deleted only now.
    when: { kind: action.applied, action.id: committed }
    clauses:
      - { text: /job is deleted, when: { kind: etcdctl.output, id: watch } }
takeaway: Without a quorum nothing is committed and no lease expires. A write that timed out may still be committed later.
duration: 42s
