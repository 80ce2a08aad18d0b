title: "An injected bug: votes that ignore the log"
description: A member refuses to vote for a candidate whose log is behind its own. What if it did not?
source: the Raft paper, section 5.4.1
etcd-version: "3.6"
start: 2025-06-02T09:00:00Z
# m1 wins the first election with any seed, and m3 boots just after m2's first pre-vote request.
cluster: { size: 3, flags: [--initial-election-tick-advance=false, --election-timeout=5000] }
machines:
  - { name: m1, etcd: { flags: [--election-timeout=1000] } }
steps:
  - { at: 0s, bug: short-log-elected }
  - { at: 10s, crash: m3 }
  # m2 receives the write, but never hears that it is committed.
  - { at: 11s, when: { kind: raft.appended, machine: m2 }, partition-oneway: { from: m1, to: m2 }, duration: 1s }
  - { at: 11s, etcdctl: { run: put /owner alice, to: m1, from: operator }, as: write }
  - { at: 11.5s, crash: m1 }
  - { at: 13s, when: { kind: raft.became-pre-candidate }, boot: { machine: m3, flags: [--election-timeout=1000] } }
  - { at: 36s, etcdctl: { run: get /owner, to: m3, from: operator }, as: read }
expect:
  - { at: 12s, response: write, output: OK }
  - { at: 35s, leader: m3, followers: [m2] }
  - { by: 35s, violated: committed-entries-durable }
  - { by: 35s, violated: raft-promises-kept }
  - { by: 35s, violated: state-machine-safety }
  - { by: 37s, violated: revisions-increase }
  - { at: 37s, response: read, output: "" }
  - { at: 37s, healthy: false }
narration:
  - step: 1
    text: "This run has an injected bug: a member votes without comparing the logs. m1 is the leader."
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    show: [bug, logs]
  - step: 2
    text: m3 loses power, and will miss the next write.
    when: { kind: action.applied, action.kind: crash }
    show: [logs]
    clauses:
      - { text: m3 loses power, when: { kind: machine.crashed, machine: m3 } }
  - step: 3
    text: m1 and m2 store alice, so it is committed, and the client gets its OK. But the network drops m1's next packets to m2.
    when: { kind: action.applied, action.id: write }
    show: [logs, requests]
    clauses:
      - { text: the client gets its OK, when: { kind: etcdctl.exited, id: write, code: 0 } }
  - step: 4
    text: m1 loses power before m2 has heard of the commit.
    when: { kind: action.applied, action.kind: crash }
    show: [logs]
    clauses:
      - { text: m1 loses power, when: { kind: machine.crashed, machine: m1 } }
    what-ifs:
      - label: m1 boots
        do: { at: 12s, boot: m1 }
        text: m1 and m2 elect a leader before m3 can ask. Both have alice, so a later read finds it. The bug needs a candidate without it.
        clauses:
          - { text: m1 and m2 elect a leader, when: { kind: raft.became-leader, machine: { matches: "^m[12]$" } } }
          - { text: a later read finds it, when: { kind: etcdctl.exited, id: read, output: { contains: alice } } }
  - step: 5
    text: m3 boots without alice, and asks for votes. This time m2 votes for it, and m3 becomes the leader.
    when: { kind: machine.powered-on, machine: m3, boot: 2 }
    show: [logs, votes]
    clauses:
      - { text: m2 votes for it, when: { kind: raft.voted, machine: m2 } }
      - { text: m3 becomes the leader, when: { kind: raft.became-leader, machine: m3 } }
  - step: 6
    ask: m2 has alice, and its new leader does not. What happens to it?
    choices:
      - text: m3 copies it
        why: Entries flow only from the leader to its followers.
      - text: m2 discards it
        correct: true
        why: A follower replaces every entry that conflicts with the log of its leader.
      - text: m2 keeps it
        why: The leader has another entry at that position, and the logs must match.
    text: A follower must match its leader, so m2 discards alice for the leader's entry.
    when: { kind: raft.truncated, machine: m2 }
    show: [logs]
    clauses:
      - { text: m2 discards alice }
      - { text: the leader's entry, when: { kind: raft.appended, machine: m2 } }
  - step: 7
    text: A read finds nothing, although the write had succeeded. One of the simulator's own checks (an invariant) reports the loss.
    when: { kind: action.applied, action.id: read }
    show: [requests, { violation: committed-entries-durable }]
    clauses:
      - { text: A read finds nothing, when: { kind: etcdctl.exited, id: read, code: 0 } }
takeaway: A leader overwrites the entries that it lacks. That is safe only because the voters never elect one that lacks a committed entry.
duration: 37s
