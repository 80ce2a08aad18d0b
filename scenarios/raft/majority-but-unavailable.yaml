title: The cluster has a majority, but one member is unavailable
description: One link fails for good, between the leader and a follower. Every member still runs. Can every client still work?
source: Ongaro, "Consensus, Bridging Theory and Practice", sections 4.2.3 and 9.6
etcd-version: "3.6"
# Any seed works. With this one, m1 wins the first election.
seed: "9"
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 9s, select: { role: leader, as: head } }
  - { at: 9s, select: { role: follower, as: cut } }
  - { at: 9s, etcdctl: { run: put /owner alice, from: operator, to: cut }, as: alice }
  - { at: 10s, partition: [[head], [cut]], duration: forever }
  - { at: 15s, etcdctl: { run: put /owner carol, from: operator, to: head }, as: carol }
  - { at: 16s, etcdctl: { run: get /owner, from: operator, to: cut, timeout: 2s }, as: read }
  - { at: 19s, etcdctl: { run: put /owner bob, from: operator, to: cut, timeout: 2s }, as: bob }
  - { at: 22s, etcdctl: { run: get /owner --consistency=s, from: operator, to: cut }, as: local }
expect:
  - { at: 10s, response: alice, output: OK }
  - { always: { leaders: [head] }, since: 9s }
  - { never: { event: { kind: raft.became-candidate } }, since: 10s }
  - { at: 16s, response: carol, output: OK }
  - { at: 19s, response: read, exit-code: 1 }
  - { at: 22s, response: bob, exit-code: 1 }
  - { at: 23s, response: local, output: "/owner\nalice" }
  - { at: 30s, store: { /owner: alice }, on: cut }
  - { at: 30s, store: { /owner: carol }, on: head }
  - { at: 30s, healthy: false }
narration:
  - step: 1
    text: $head is the leader. A client writes alice through the follower $cut, which forwards the write to the leader.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    show: [requests]
  - step: 2
    text: The link between $head and $cut fails for good. Both still reach the third member, so this is a partial partition.
    when: { kind: action.applied, action.kind: partition }
    show: []
  - step: 3
    text: $cut misses the heartbeats, and asks whether it could win an election (a pre-vote). The third member still hears the leader, so it ignores the question, however often $cut repeats it.
    when: { kind: raft.became-pre-candidate, machine: cut }
    show: [votes]
  - step: 4
    text: $head and the third member are a majority (a quorum), so $head stays the leader and commits carol. Followers do not pass entries on, so $cut never receives it.
    when: { kind: action.applied, action.id: carol }
    show: [logs, appends, requests]
    clauses:
      - { text: commits carol, when: { kind: etcdctl.exited, id: carol, code: 0 } }
  - step: 5
    text: Clients can still reach $cut, but it needs a leader for a linearizable read and for a write. The read times out, and so does the write.
    when: { kind: action.applied, action.id: read }
    show: [requests]
    clauses:
      - { text: The read times out, when: { kind: etcdctl.exited, id: read, code: 1 } }
      - { text: so does the write, when: { kind: etcdctl.exited, id: bob, code: 1 } }
  - step: 6
    text: A serializable read needs no leader, and returns the stale value alice. The third member could lead both of the others, but nothing makes it campaign.
    when: { kind: action.applied, action.id: local }
    show: [requests]
    clauses:
      - { text: returns the stale value alice, when: { kind: etcdctl.exited, id: local, code: 0 } }
takeaway: A majority keeps the cluster available, but not each member. Check the health of every endpoint, and let clients try another one.
duration: 30s
