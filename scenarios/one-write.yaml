title: "Log replication: how a write is committed"
description: A client writes a value and gets a success response. What happens in between? From here on, the lessons use etcd 3. These members are given each other's addresses, and need no discovery.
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
    text: Three members agree on their data with Raft. They voted for $head as the leader for a period (a term), and it sends heartbeats to its followers. Each keeps a log, a numbered list of changes.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: A client sends $head a write. $head appends it to its log as a new entry, and does not respond yet.
    when: { kind: action.applied, action.id: write }
    replication: true
    clauses:
      - { text: appends it to its log, when: { kind: raft.appended, machine: head } }
  - step: 3
    text: $head copies (replicates) the entry to both followers. Each writes it to disk before it acknowledges it (ack).
    when: { kind: raft.appended, machine: others }
    replication: true
  - step: 4
    ask: How many of the two acknowledgements does $head need before it responds to the client?
    text: Both arrive, but one is enough. With $head's own copy, a quorum has the entry, so it is committed. $head applies it (changes the key) and responds. The followers apply it when they learn of the commit.
    when: { kind: raft.applied, machine: head }
    replication: true
    clauses:
      - { text: responds, when: { kind: etcdctl.exited, id: write, code: 0 } }
  - step: 5
    ask: The next client sends its write to $other, which is only a follower. What will $other do with it?
    text: A client can use any member. $other forwards the write to the leader as a proposal, and the leader replicates it in the same way. Once it is committed, $other responds to the client.
    when: { kind: action.applied, action.id: forwarded }
    replication: true
    clauses:
      - { text: the leader replicates it, when: { kind: raft.appended, machine: head } }
      - { text: responds to the client, when: { kind: etcdctl.exited, id: forwarded, code: 0 } }
  - step: 6
    text: A read through $other returns the new value.
    when: { kind: action.applied, action.id: read }
    clauses:
      - { text: returns the new value, when: { kind: etcdctl.exited, id: read, code: 0 } }
takeaway: A write is committed once the leader that appended it has it on the disks of a quorum, a majority of the members.
duration: 14s
