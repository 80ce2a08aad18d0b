title: "Log replication: how a write is committed"
description: A client writes a value and gets a success response. What happens in between?
source: the Raft paper, section 5.3
etcd-version: "3.6"
# Any seed works. With this one, m1 wins the first election.
seed: "9"
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 9s, select: { role: leader, as: head } }
  - { at: 9s, select: { role: followers, as: others } }
  - { at: 9s, select: { role: follower, as: other } }
  - { at: 10s, etcdctl: { run: put /owner alice, to: head, from: operator }, as: write }
  - { at: 12s, etcdctl: { run: put /owner carol, to: other, from: operator }, as: forwarded }
  - { at: 13s, etcdctl: { run: get /owner, to: other, from: operator }, as: read }
expect:
  - { at: 9s, leader: head, followers: [others] }
  - { at: 11s, response: write, output: OK }
  - { at: 11s, store: { /owner: alice }, on: head }
  - { at: 11s, store: { /owner: alice }, on: followers }
  - { at: 13s, response: forwarded, output: OK }
  - { at: 14s, response: read, output: "/owner\ncarol" }
narration:
  - step: 1
    text: $head is the leader, and the others are followers. Each keeps a log, a numbered list of changes, which begins with etcd's setup (bootstrap).
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    show: [logs]
  - step: 2
    text: A client sends $head a write. $head appends it to its log as a new entry, and does not respond yet.
    when: { kind: action.applied, action.id: write }
    show: [logs, requests]
    clauses:
      - { text: appends it to its log, when: { kind: raft.appended, machine: head } }
  - step: 3
    text: $head copies (replicates) the entry to the followers. Each writes it to disk before it acknowledges it (ack).
    when: { kind: raft.appended, machine: others }
    show: [logs, appends]
    clauses:
      - { text: writes it to disk }
  - step: 4
    ask: How many of the two acknowledgements does $head need before it responds to the client?
    choices:
      - text: None
        why: If $head then failed, the only copy of the write would be gone.
      - text: One
        correct: true
        why: With $head's own copy, two of three members have the entry.
      - text: Both
        why: Then one failed follower would stop all writes. A majority is enough.
    text: With one ack and $head's own copy, a quorum has the entry. It is now final (committed), and $head applies it to the key.
    when: { kind: raft.applied, machine: head }
    show: [logs, appends]
    clauses:
      - { text: It is now final (committed) }
    what-ifs:
      - label: $other loses power before the write
        do: { at: 9.5s, crash: other }
        text: The write still succeeds, because the leader and one follower are a quorum.
        clauses:
          - { text: The write still succeeds, when: { kind: etcdctl.exited, id: write, code: 0 } }
      - label: Both followers lose power before the write
        do: { at: 9.5s, crash: others }
        text: $head appends the entry, but one copy of three is no quorum. The entry stays uncommitted, and the client times out.
        clauses:
          - { text: appends the entry, when: { kind: raft.appended, machine: head } }
          - { text: the client times out, when: { kind: etcdctl.exited, id: write, code: 1 } }
  - step: 4
    text: Only now the client gets its response. The followers apply the entry when they learn of the commit.
    when: { kind: http.responded, machine: operator }
    show: [logs, requests]
    clauses:
      - { text: the client gets its response, when: { kind: etcdctl.exited, id: write, code: 0 } }
  - step: 5
    ask: The next client sends its write to $other, which is a follower. What will $other do with it?
    choices:
      - text: Forward it
        correct: true
        why: Only the leader decides the order of the entries, so every write goes through it.
      - text: Refuse it
        why: A client may use any member of etcd, and need not know the leader.
      - text: Append it
        why: Only the leader decides the order of the entries.
    text: $other forwards the write to the leader as a proposal, and the leader appends it.
    when: { kind: action.applied, action.id: forwarded }
    show: [logs, appends, requests]
    clauses:
      - { text: the leader appends it, when: { kind: raft.appended, machine: head } }
  - step: 5
    text: The entry is replicated and committed as before, and $other responds to the client.
    when: { kind: raft.appended, machine: others }
    show: [logs, requests]
    clauses:
      - { text: responds to the client, when: { kind: etcdctl.exited, id: forwarded, code: 0 } }
  - step: 6
    text: A read through $other returns the new value.
    when: { kind: action.applied, action.id: read }
    show: [requests]
    clauses:
      - { text: returns the new value, when: { kind: etcdctl.exited, id: read, code: 0 } }
takeaway: A write is committed once the leader that appended it has it on the disks of a quorum, a majority of the members.
duration: 14s
