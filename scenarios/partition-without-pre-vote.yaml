title: Without pre-vote, a returning member disrupts a healthy leader
description: A network partition isolates one follower for a while, then heals. Why would that interrupt the healthy majority?
source: Ongaro, "Consensus, Bridging Theory and Practice", section 9.6
etcd-version: "3.6"
# With this seed, m1 wins the first election.
seed: "9"
fixed-seed: true
start: 2025-06-02T09:00:00Z
cluster: { size: 3, flags: [--pre-vote=false] }
steps:
  - { at: 10s, partition: [[m1, m2], [m3]] }
  - { at: 14s, etcdctl: { run: put /colour blue, to: m1, from: operator }, as: write }
  - { at: 20s, heal: true }
expect:
  - { always: { leaders: [m1] }, since: 9s, until: 20s }
  - { at: 15s, response: write, output: OK }
  - { by: 20s, event: { kind: raft.became-candidate, machine: m3, term: 6 } }
  - { by: 24s, since: 20s, leader: none }
  - { never: { event: { kind: raft.became-leader, machine: m3 } } }
  - { at: 30s, leader: any, followers: [m3], store: { /colour: blue }, on: m3 }
narration:
  - step: 1
    text: m1 is the leader. The members run with --pre-vote=false, which was the default up to etcd 3.4.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: A network partition isolates m3. It starts one election after another, and each raises its term.
    when: { kind: action.applied, action.kind: partition }
    clauses:
      - { text: one election after another, when: { kind: raft.became-candidate, machine: m3 } }
  - step: 3
    text: m1 and m2 are a majority (a quorum), and commit a write without m3.
    when: { kind: action.applied, action.id: write }
  - step: 4
    text: The partition heals, and the peer streams resume at the next TCP retransmission. m3's higher term forces the healthy leader to step down, and the cluster has no leader.
    when: { kind: action.applied, action.kind: heal }
    clauses:
      - { text: step down, when: { kind: raft.became-follower, machine: m1 } }
  - step: 5
    text: m3 cannot win, because its log is behind, so one of the others is elected. With pre-vote, m3 would have kept its term until a quorum offered to vote for it.
    when: { kind: raft.became-leader, machine: { matches: "m1|m2" } }
takeaway: Without --pre-vote, a member that returns from a partition can force an election. The flag is on by default from etcd 3.5.
duration: 30s
