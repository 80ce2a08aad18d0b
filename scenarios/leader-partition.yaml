title: A network partition isolates the leader
description: The network splits in two (a partition), and clients write on both sides. Which write is committed?
source: the Raft paper, sections 5.3 and 5.4
etcd-version: "3.6"
# Any seed works. With this one, m1 wins the first election and m2 the second.
seed: "9"
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 10s, select: { role: leader, as: old } }
  - { at: 10s, select: { role: followers, as: others } }
  - { at: 10s, etcdctl: { run: put /owner alice, from: operator, to: old }, as: alice }
  - { at: 15s, partition: [[old], [others]], as: split }
  - { at: 15.1s, etcdctl: { run: put /owner bob, from: operator, to: old, timeout: 10s }, as: bob }
  - { at: 20s, select: { role: leader, as: new } }
  - { at: 20s, etcdctl: { run: put /owner carol, from: operator, to: new }, as: carol }
  - { at: 25s, heal: split }
  - { at: 35s, etcdctl: { run: get /owner, from: operator, to: old }, as: read }
expect:
  - { at: 14s, leader: old, followers: [others] }
  - { by: 16s, since: 15s, event: { kind: raft.appended, machine: old } }
  - { by: 17.1s, since: 15.1s, on: old, journal: stepped down to follower since quorum is not active }
  - { by: 20s, since: 15s, event: { kind: raft.became-leader, machine: others } }
  - { at: 21s, response: carol, output: OK }
  - { at: 24s, response: bob, exit-code: 1, output: { contains: request timed out } }
  - { always: { store: { /owner: alice }, on: old }, since: 11s, until: 25s }
  - { never: { event: { kind: raft.truncated } }, until: 25s }
  - { by: 34s, since: 25s, event: { kind: raft.truncated, machine: old } }
  # Pre-vote: the old leader never raises its term, so its return causes no election.
  - { never: { event: { kind: raft.became-candidate, machine: old } }, since: 15s }
  - { never: { event: { kind: raft.became-leader } }, since: 20s }
  - { at: 36s, response: read, output: "/owner\ncarol" }
  - { at: 36s, store: { /owner: carol }, on: old }
narration:
  - step: 1
    text: $old is the leader, and $others are followers. A client sets /owner to alice, and all three store it.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    show: [logs, requests]
  - step: 2
    text: A network partition separates $old from the other two. Clients can still reach all three.
    when: { kind: action.applied, action.kind: partition }
    show: []
    clauses:
      - { text: A network partition }
  - step: 3
    ask: A client asks $old, which reaches no follower, to set /owner to bob. Will $old append that to its log?
    choices:
      - text: "Yes"
        correct: true
        why: $old does not know of the partition yet. A leader appends first, and then waits for a quorum.
      - text: "No"
        why: A leader appends first, and only then finds out whether a quorum stores the entry.
    text: A client writes bob through $old, which appends it to its log. No follower receives it, so it stays uncommitted.
    when: { kind: action.applied, action.id: bob }
    show: [logs, requests]
    clauses:
      - { text: appends it to its log, when: { kind: raft.appended, machine: old } }
  - step: 4
    text: $others miss $old's heartbeats, and one of them starts an election.
    when: { kind: raft.became-pre-candidate, machine: others }
    show: [terms, votes]
    clauses:
      - { text: one of them starts an election, when: { kind: raft.became-candidate, machine: others } }
  - step: 4
    text: $new becomes the leader of a higher term. $old may still lead the old term, because it steps down only after its own timeout.
    when: { kind: raft.became-leader, machine: new }
    show: [terms]
    clauses:
      - { text: $new becomes the leader }
  - step: 5
    text: A client writes carol through $new. A quorum stores the entry, so it is committed.
    when: { kind: action.applied, action.id: carol }
    show: [logs, requests]
    clauses:
      - { text: it is committed, when: { kind: etcdctl.exited, id: carol, code: 0 } }
  - step: 6
    text: The write of bob times out. Its entry is still in $old's log, so the client cannot know whether it will be committed.
    when: { kind: http.responded, machine: operator }
    show: [logs, requests]
    clauses:
      - { text: times out, when: { kind: etcdctl.exited, id: bob, code: 1 } }
  - step: 7
    ask: The partition is about to heal. What will become of bob?
    choices:
      - text: Committed
        why: $new has already committed other entries at that position.
      - text: Left uncommitted
        why: The log of $old must match that of its leader before it can grow.
      - text: Discarded
        correct: true
        why: $new has never received bob, and has committed another entry in its place.
    text: The partition heals, although TCP may take seconds to deliver messages again.
    when: { kind: action.applied, action.kind: heal }
    show: [logs]
    clauses:
      - { text: The partition heals }
  - step: 8
    text: $old follows the new leader, which has another entry at the index of bob. So $old discards bob, and starts to copy the leader's entries.
    when: { kind: raft.became-follower, machine: old }
    show: [logs, appends]
    clauses:
      - { text: follows the new leader }
      - { text: discards bob, when: { kind: raft.truncated, machine: old } }
      - { text: copy the leader's entries, when: { kind: raft.appended, machine: old } }
    what-ifs:
      - label: $new loses power during the partition
        do: { at: 21s, crash: new }
        text: Once the partition heals, the other two elect a leader. $old cannot win, because it lacks carol. So it discards bob, and a read returns carol.
        clauses:
          - { text: elect a leader, when: { kind: raft.became-leader, machine: others } }
          - { text: it discards bob, when: { kind: raft.truncated, machine: old } }
          - { text: a read returns carol, when: { kind: etcdctl.exited, id: read, output: { contains: carol } } }
  - step: 9
    text: All three logs match again. A read through $old returns carol.
    when: { kind: action.applied, action.id: read }
    show: [logs, requests]
    clauses:
      - { text: returns carol, when: { kind: etcdctl.exited, id: read, code: 0 } }
takeaway: A committed entry survives, because every later leader needs the vote of a member that has it. An uncommitted one may be overwritten.
duration: 36s
