title: Leader election after the leader loses power
description: All writes go through the leader. What happens when the leader itself fails?
source: the Raft paper, section 5.2
etcd-version: "3.6"
# With this seed, m1 wins the first election.
seed: "9"
fixed-seed: true
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 10s, crash: m1 }
  - { at: 14s, etcdctl: { run: put /colour blue, to: m2, from: operator }, as: meanwhile }
  - { at: 16s, boot: m1 }
expect:
  - { at: 9s, leader: m1, followers: [m2, m3] }
  - { never: { event: { kind: raft.became-candidate } }, since: 5s, until: 10.8s }
  - { by: 12.1s, since: 10s, event: { kind: raft.became-leader, term: 3 } }
  - { at: 15s, response: meanwhile, output: OK }
  - { by: 20s, since: 16s, event: { kind: raft.became-follower, machine: m1, term: 3 } }
  - { at: 20s, followers: [m1], store: { /colour: blue }, on: m1 }
  - { never: { event: { kind: raft.became-leader } }, since: 13s }
narration:
  - step: 1
    text: m1 is the leader for term 2. Terms number the elections. Ten times a second, it sends its followers a heartbeat.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m1 loses power, and the heartbeats stop. Each follower waits for a random time between one and two seconds (the election timeout).
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: The first to time out asks whether it could win (a pre-vote). Then it starts term 3 as a candidate, and the other follower votes for it.
    when: { kind: raft.became-candidate, term: 3 }
    clauses:
      - { text: votes for it, when: { kind: raft.voted, term: 3 } }
  - step: 4
    text: With its own vote, that is a majority (a quorum), so it becomes the leader. Writes succeed again.
    when: { kind: raft.became-leader, term: 3 }
    clauses:
      - { text: Writes succeed again, when: { kind: etcdctl.exited, id: meanwhile, code: 0 } }
  - step: 5
    text: m1 boots and loads term 2 from its disk. A member always starts as a follower.
    when: { kind: machine.powered-on, machine: m1, boot: 2 }
    clauses:
      - { text: starts as a follower, when: { kind: raft.became-follower, machine: m1, term: 2 } }
  - step: 6
    text: A heartbeat brings it the higher term. m1 follows the new leader, which sends it the entries that it missed.
    when: { kind: raft.became-follower, machine: m1, term: 3 }
    clauses:
      - { text: the entries that it missed, when: { kind: raft.appended, machine: m1 } }
takeaway: When the leader's heartbeats stop, the others elect a new leader, provided that they are a quorum and can reach each other.
duration: 20s
