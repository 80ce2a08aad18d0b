title: "Membership change: a fourth member joins"
description: The member list decides what counts as a majority. How do all members agree on a new one?
source: etcd runtime reconfiguration, "Add a new member"
etcd-version: "3.6"
# Any seed works. With this one, m1 wins the first election.
seed: "9"
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 11s, select: { role: leader, as: head } }
  - { at: 11s, select: { role: followers, as: others } }
  - { at: 11s, select: { role: follower, as: other } }
  - { at: 12s, etcdctl: { run: member add m4 --peer-urls=http://10.10.10.4:2380, to: head, from: operator }, as: add }
  - { at: 14s, join: m4 }
  - { at: 20s, crash: other }
  - { at: 21s, etcdctl: { run: put /owner alice, to: head, from: operator }, as: three-of-four }
  - { at: 22s, crash: m4 }
  - { at: 23s, etcdctl: { run: put /owner bob, to: head, from: operator }, as: two-of-four }
expect:
  - { at: 11s, leader: head, members: [m1, m2, m3] }
  - { at: 13s, response: add, output: { contains: added to cluster } }
  - { at: 13s, event: { kind: member.added, peerUrl: "http://10.10.10.4:2380" }, count: 3 }
  - { at: 19s, healthy: true, followers: [others, m4], members: [m1, m2, m3, m4], on: m4 }
  - { at: 22s, response: three-of-four, output: OK }
  - { at: 29s, response: two-of-four, exit-code: 1, output: { contains: deadline exceeded } }
  - { always: membership-agrees }
  - { at: 29s, healthy: false }
narration:
  - step: 1
    text: $head is the leader of three members. A majority (the quorum) is two.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    show: [members]
  - step: 2
    text: An operator asks the cluster to add m4. The member list is changed through the log, so $head appends a configuration entry.
    when: { kind: action.applied, action.id: add }
    show: [logs, requests]
    clauses:
      - { text: appends a configuration entry, when: { kind: raft.appended, machine: head } }
  - step: 3
    text: $head replicates the entry to the existing followers, and waits for one of them to acknowledge it.
    when: { kind: raft.appended, machine: others }
    show: [logs, appends]
    clauses:
      - { text: replicates the entry }
  - step: 4
    ask: m4 is not running yet. How many members will a quorum need once this entry is applied?
    choices:
      - text: Two
        why: A member counts from the moment that it is listed, whether it runs or not.
      - text: Three
        correct: true
        why: The list has four members then, and two of four are not a majority.
      - text: Four
        why: "A majority is enough: more than half of the listed members."
    text: The old quorum commits the entry. As each member applies it, its quorum becomes three of four, although m4 is not running yet.
    when: { kind: member.added, machine: head }
    show: [members]
    clauses:
      - { text: each member applies it, when: { kind: member.added, machine: others } }
    what-ifs:
      - label: $head loses power before it commits the entry
        do: { at: 12s, when: { kind: raft.appended, machine: others }, crash: head }
        text: A follower has the entry, so the next leader commits it, although the client times out. The quorum is now three, so that leader steps down.
        clauses:
          - { text: the next leader commits it, when: { kind: member.added, machine: others } }
          - { text: steps down, when: { kind: journal.line, text: { contains: quorum is not active } } }
  - step: 5
    text: m4 boots, with the setting to join instead of bootstrapping. It starts as a follower with an empty log.
    when: { kind: machine.powered-on, machine: m4 }
    show: [logs]
    clauses:
      - { text: starts as a follower, when: { kind: raft.became-follower, machine: m4 } }
  - step: 6
    text: The leader sends m4 the whole log. From it, m4 learns the member list, up to the entry that added m4 itself.
    when: { kind: raft.appended, machine: m4 }
    show: [members, appends]
    clauses:
      - { text: m4 learns the member list, when: { kind: member.added, machine: m4, peerUrl: "http://10.10.10.4:2380" } }
  - step: 7
    text: When $other fails, m4 completes the quorum, and a write succeeds.
    when: { kind: action.applied, action.kind: crash }
    show: [requests]
    clauses:
      - { text: a write succeeds, when: { kind: etcdctl.exited, id: three-of-four, code: 0 } }
  - step: 8
    ask: Two of the original three members are running. If m4 fails too, will a write succeed?
    choices:
      - text: "Yes"
        why: m4 is on the member list now, and two of four are not a majority.
      - text: "No"
        correct: true
        why: The quorum is three of four now, and only two members would be left.
    text: Then m4 fails too. Two members were a quorum before the change, but now a write times out.
    when: { kind: action.applied, action.kind: crash, action.machine: m4 }
    show: [members, requests]
    clauses:
      - { text: a write times out, when: { kind: etcdctl.exited, id: two-of-four, code: 1 } }
takeaway: A membership change is a log entry. Once it is applied, the new member counts towards the quorum size, whether it is running or not.
duration: 29s
