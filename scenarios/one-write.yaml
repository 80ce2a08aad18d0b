title: "Log replication: how a write is committed"
description: A client writes a value and gets a success response. What happens in between?
source: the Raft paper, section 5.3
etcd-version: "3.6"
# With this seed, m1 wins the first election.
seed: "9"
fixed-seed: true
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 10s, etcdctl: { run: put /colour green, to: m1, from: operator }, as: write }
  - { at: 12s, etcdctl: { run: put /colour blue, to: m2, from: operator }, as: forwarded }
  - { at: 13s, etcdctl: { run: get /colour, to: m3, from: operator }, as: read }
expect:
  - { at: 9s, leader: m1, followers: [m2, m3] }
  - { at: 11s, response: write, output: OK }
  - { at: 11s, store: { /colour: green }, on: m1 }
  - { at: 11s, store: { /colour: green }, on: followers }
  - { at: 13s, response: forwarded, output: OK }
  - { at: 14s, response: read, output: "/colour\nblue" }
narration:
  - step: 1
    text: Three members agree on their data with the Raft algorithm. m1 is the leader, and m2 and m3 are followers. Each keeps a log, a numbered list of changes.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: A client sends m1 a write. m1 appends it to its log as a new entry, and does not respond yet.
    when: { kind: action.applied, action.id: write }
    replication: true
    clauses:
      - { text: appends it to its log, when: { kind: raft.appended, machine: m1 } }
  - step: 3
    text: m1 copies (replicates) the entry to both followers. Each appends it, writes it to disk and acknowledges it.
    when: { kind: raft.appended, machine: { matches: "m2|m3" } }
    replication: true
    clauses:
      - { text: Each appends it, when: { kind: raft.appended, machine: m3 } }
  - step: 4
    text: One acknowledgement is enough. With m1's own copy, a majority (the quorum) has the entry on disk, so it is committed. m1 applies it to its key-value store.
    when: { kind: raft.applied, machine: m1 }
    replication: true
  - step: 5
    text: m1 tells the followers that the entry is committed, and they apply it too. It responds to the client without waiting for that.
    when: { kind: raft.applied, machine: { matches: "m2|m3" } }
    replication: true
    clauses:
      - { text: responds to the client, when: { kind: etcdctl.exited, id: write, code: 0 } }
  - step: 6
    text: A client can use any member. m2 forwards a write to the leader, and a read through m3 returns the new value.
    when: { kind: action.applied, action.id: forwarded }
    clauses:
      - { text: returns the new value, when: { kind: etcdctl.exited, id: read, code: 0 } }
takeaway: A write is committed once the leader that appended it has it on the disks of a quorum, a majority of the voting members.
duration: 14s
