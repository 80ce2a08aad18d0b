title: Without pre-vote, a returning member disrupts a healthy leader
description: A network partition isolates one follower for a while, then heals. Why would that interrupt the healthy majority?
source: Ongaro, "Consensus, Bridging Theory and Practice", section 9.6
etcd-version: "3.6"
# Any seed works. With this one, m1 wins the first election.
seed: "9"
start: 2025-06-02T09:00:00Z
cluster: { size: 3, flags: [--pre-vote=false] }
steps:
  - { at: 9s, select: { role: leader, as: head } }
  - { at: 9s, select: { role: follower, as: lone } }
  - { at: 10s, partition: [[lone], [m1, m2, m3]] }
  - { at: 14s, etcdctl: { run: put /owner carol, to: head, from: operator }, as: write }
  - { at: 20s, heal: true }
expect:
  - { always: { leaders: [head] }, since: 9s, until: 20s }
  - { at: 15s, response: write, output: OK }
  - { by: 20s, event: { kind: raft.became-candidate, machine: lone, term: 6 } }
  - { by: 35s, since: 20s, leader: none }
  - { never: { event: { kind: raft.became-leader, machine: lone } } }
  - { at: 45s, leader: any, followers: [lone], store: { /owner: carol }, on: lone }
narration:
  - step: 1
    text: $head is the leader. The members run with --pre-vote=false, which was the default up to etcd 3.4.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: A network partition isolates $lone. It starts one election after another, of which the diagram shows the first. Each raises its term.
    when: { kind: action.applied, action.kind: partition }
    clauses:
      - { text: one election after another, when: { kind: raft.became-candidate, machine: lone } }
  - step: 3
    text: The other two are a majority (a quorum), and commit a write without $lone.
    when: { kind: action.applied, action.id: write }
  - step: 4
    text: The partition heals, and the peer streams resume at the next TCP retransmission. $lone's higher term forces the healthy leader to step down, and the cluster has no leader.
    when: { kind: action.applied, action.kind: heal }
    clauses:
      - { text: step down, when: { kind: raft.became-follower, machine: head } }
  - step: 5
    text: $lone cannot win, because its log is behind, so one of the others is elected. With pre-vote, $lone would have kept its term until a quorum offered to vote for it.
    when: { kind: raft.became-leader }
takeaway: Without --pre-vote, a member that returns from a partition can force an election. The flag is on by default from etcd 3.5.
duration: 45s
