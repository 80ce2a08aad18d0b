title: Leader election after the leader loses power
description: All writes go through the leader. What happens when the leader itself fails?
source: the Raft paper, section 5.2
etcd-version: "3.6"
# Any seed works. With this one, m1 wins the first election.
seed: "9"
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 9s, select: { role: leader, as: old } }
  - { at: 9s, select: { role: followers, as: others } }
  - { at: 10s, crash: old }
  - { at: 14s, select: { role: leader, as: new } }
  - { at: 14s, etcdctl: { run: put /colour blue, to: new, from: operator }, as: meanwhile }
  - { at: 16s, boot: old }
expect:
  - { at: 9s, leader: old, followers: [others] }
  - { never: { event: { kind: raft.became-candidate } }, since: 9s, until: 10.8s }
  - { by: 14s, since: 10s, event: { kind: raft.became-leader } }
  - { at: 15s, response: meanwhile, output: OK }
  - { by: 20s, since: 16s, event: { kind: raft.became-follower, machine: old } }
  - { at: 20s, followers: [old], store: { /colour: blue }, on: old }
  - { never: { event: { kind: raft.became-leader } }, since: 14s }
narration:
  - step: 1
    text: $old has won an election and is the leader. Each election starts a new, numbered term. Ten times a second, $old sends its followers a heartbeat.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: $old loses power, and the heartbeats stop. Each follower waits for a random time between one and two seconds (the election timeout), and then asks whether it could win (a pre-vote).
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: A follower that could win starts the next term as a candidate, and the other follower votes for it.
    when: { kind: raft.became-candidate }
    clauses:
      - { text: votes for it, when: { kind: raft.voted } }
  - step: 4
    text: With its own vote, that is a majority (a quorum), so it becomes the leader. Writes succeed again.
    when: { kind: raft.became-leader }
    clauses:
      - { text: Writes succeed again, when: { kind: etcdctl.exited, id: meanwhile, code: 0 } }
  - step: 5
    text: $old boots and loads its old term from its disk. A member always starts as a follower.
    when: { kind: machine.powered-on, machine: old, boot: 2 }
    clauses:
      - { text: starts as a follower, when: { kind: raft.became-follower, machine: old } }
  - step: 6
    text: A heartbeat brings it the higher term. $old follows the new leader, which sends it the entries that it missed.
    when: { kind: raft.became-follower, machine: old }
    clauses:
      - { text: the entries that it missed, when: { kind: raft.appended, machine: old } }
takeaway: When the leader's heartbeats stop, the others elect a new leader, provided that they are a quorum and can reach each other.
duration: 20s
