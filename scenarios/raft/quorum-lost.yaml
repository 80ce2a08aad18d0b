title: Quorum loss blocks writes and lease expiry
description: A lease deletes its keys when its TTL (time to live) runs out. What if that happens while most members are down?
source: etcd documentation, "Failure modes"
etcd-version: "3.6"
# Any seed works. With this one, m1 wins the first election.
seed: "9"
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 9s, select: { role: leader, as: head } }
  - { at: 9s, select: { role: followers, as: others } }
  - { at: 9s, select: { role: follower, as: other } }
  - { at: 9s, etcdctl: { run: lease grant 10, to: head, from: operator }, as: lease }
  - { at: 10s, etcdctl: { run: put /job mine --lease=$lease, to: head, from: operator } }
  - { at: 12s, crash: others }
  - { at: 12.1s, etcdctl: { run: put /owner bob, to: head, from: operator }, as: write }
  - { at: 18s, etcdctl: { run: get /job, to: head, from: operator }, as: read }
  - { at: 25s, etcdctl: { run: get /job --consistency=s, to: head, from: operator }, as: overdue }
  - { at: 26s, boot: other }
  - { at: 32s, etcdctl: { run: get /owner, to: other, from: operator }, as: committed }
  - { at: 33s, etcdctl: { run: watch /job, to: head, from: operator }, as: watch }
expect:
  - { at: 11s, leader: head, followers: [others] }
  - { at: 15s, leader: none }
  - { at: 18s, response: write, exit-code: 1, output: { contains: deadline exceeded } }
  - { at: 24s, response: read, exit-code: 1, output: { contains: deadline exceeded } }
  - { at: 26s, response: overdue, output: "/job\nmine" }
  - { at: 26s, store: { /owner: null }, on: head }
  - { at: 33s, response: committed, output: "/owner\nbob" }
  - { always: { store: { /job: mine }, on: head }, since: 11s, until: 37s }
  - { by: 42s, response: watch, output: { contains: DELETE } }
  - { at: 42s, healthy: false }
narration:
  - step: 1
    text: $head is the leader. The key /job is attached to a lease with a TTL of ten seconds.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    show: [requests, ttls]
  - step: 2
    text: Two of the three members lose power, so the majority (the quorum) is lost.
    when: { kind: action.applied, action.kind: crash }
    show: []
  - step: 3
    text: $head appends a write to its log, but cannot commit it. $head steps down, and the client times out.
    when: { kind: action.applied, action.id: write }
    show: [logs, appends, requests]
    clauses:
      - { text: appends a write, when: { kind: raft.appended, machine: head } }
      - { text: steps down, when: { kind: raft.became-follower, machine: head } }
      - { text: the client times out, when: { kind: etcdctl.exited, id: write, code: 1 } }
  - step: 4
    text: A default read needs a quorum too. A serializable read uses $head's own copy, and finds /job six seconds past its TTL. Expiry is also a write.
    when: { kind: action.applied, action.id: read }
    show: [requests, ttls]
    clauses:
      - { text: finds /job, when: { kind: etcdctl.exited, id: overdue, code: 0 } }
  - step: 5
    text: $other comes back, which restores the quorum. $head has the longer log, so only $head can win the election.
    when: { kind: machine.powered-on, machine: other, boot: 2 }
    show: [logs, votes]
  - step: 6
    text: $head replicates its uncommitted entry, because $other accepts no later entry without it. The write that timed out is committed after all.
    when: { kind: raft.became-leader, machine: head }
    show: [logs, appends, requests]
    clauses:
      - { text: replicates its uncommitted entry, when: { kind: raft.appended, machine: other } }
      - { text: is committed after all, when: { kind: raft.applied, machine: head } }
  - step: 7
    text: A read returns bob. A newly elected leader restarts every TTL, so /job is deleted only now.
    when: { kind: action.applied, action.id: committed }
    show: [requests, ttls]
    clauses:
      - { text: /job is deleted, when: { kind: etcdctl.output, id: watch } }
takeaway: Without a quorum nothing is committed and no lease expires. A write that timed out may still be committed later.
duration: 42s
