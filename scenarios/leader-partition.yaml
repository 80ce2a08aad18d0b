title: A network partition isolates the leader
description: The network splits in two (a partition), and clients write on both sides. Which write is committed?
source: the Raft paper, sections 5.3 and 5.4
etcd-version: "3.6"
# With this seed, m1 wins the first election and m2 the second.
seed: "9"
fixed-seed: true
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 10s, etcdctl: { run: put /colour green, from: operator, to: m1 }, as: green }
  - { at: 15s, partition: [[m1], [m2, m3]] }
  - { at: 15.1s, etcdctl: { run: put /colour red, from: operator, to: m1, timeout: 10s }, as: red }
  - { at: 20s, etcdctl: { run: put /colour blue, from: operator, to: m2 }, as: blue }
  - { at: 25s, heal: true }
  - { at: 35s, etcdctl: { run: get /colour, from: operator, to: m1 }, as: read }
expect:
  - { at: 14s, leader: m1, followers: [m2, m3] }
  - { by: 16s, since: 15s, event: { kind: raft.appended, machine: m1 } }
  - { by: 18s, since: 15s, on: m1, journal: stepped down to follower since quorum is not active }
  - { by: 20s, since: 15s, event: { kind: raft.became-leader, machine: { matches: "m2|m3" } } }
  - { at: 21s, response: blue, output: OK }
  - { at: 24s, response: red, exit-code: 1, output: { contains: request timed out } }
  - { always: { store: { /colour: green }, on: m1 }, since: 11s, until: 25s }
  - { never: { event: { kind: raft.truncated } }, until: 25s }
  - { by: 34s, since: 25s, event: { kind: raft.truncated, machine: m1 } }
  # Pre-vote: m1 never raises its term, so its return causes no election.
  - { never: { event: { kind: raft.became-candidate, machine: m1 } }, since: 15s }
  - { never: { event: { kind: raft.became-leader } }, since: 20s }
  - { at: 36s, response: read, output: "/colour\nblue" }
  - { at: 36s, store: { /colour: blue }, on: m1 }
narration:
  - step: 1
    text: m1 is the leader, and m2 and m3 are followers. A client writes green, and all three store it.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: A network partition separates m1 from the other two. Clients can still reach all three.
    when: { kind: action.applied, action.kind: partition }
  - step: 3
    text: A client writes red through m1, which appends it to its log. No follower receives the entry, so it stays uncommitted.
    when: { kind: action.applied, action.id: red }
    replication: true
    clauses:
      - { text: appends it to its log, when: { kind: raft.appended, machine: m1 } }
  - step: 4
    text: m2 and m3 miss m1's heartbeats. Two of three is a majority (a quorum), so they elect a leader for a new term. m1 hears from no quorum and steps down.
    when: { kind: raft.became-candidate }
    clauses:
      - { text: they elect a leader for a new term, when: { kind: raft.became-leader } }
  - step: 5
    text: A client writes blue through m2. A quorum stores the entry, so it is committed.
    when: { kind: action.applied, action.id: blue }
    replication: true
    clauses:
      - { text: it is committed, when: { kind: etcdctl.exited, id: blue, code: 0 } }
  - step: 6
    text: The write of red times out. Its entry is still in m1's log, so the client cannot know whether it will be committed.
    when: { kind: http.responded, machine: operator, from: m1 }
    clauses:
      - { text: times out, when: { kind: etcdctl.exited, id: red, code: 1 } }
  - step: 7
    text: The partition heals. m1 sees the higher term and follows the new leader.
    when: { kind: action.applied, action.kind: heal }
    replication: true
    clauses:
      - { text: follows the new leader, when: { kind: raft.became-follower, machine: m1 } }
  - step: 8
    text: The leader has a different entry at the index of red. m1 discards red, and the leader's entries overwrite it.
    when: { kind: raft.truncated, machine: m1 }
    replication: true
    clauses:
      - { text: the leader's entries overwrite it, when: { kind: raft.appended, machine: m1 } }
  - step: 9
    text: All three logs match again. A read through m1 returns blue.
    when: { kind: action.applied, action.id: read }
    clauses:
      - { text: returns blue, when: { kind: etcdctl.exited, id: read, code: 0 } }
takeaway: Committed entries survive a change of leader. An uncommitted entry survives only if the next leader has it.
duration: 36s
