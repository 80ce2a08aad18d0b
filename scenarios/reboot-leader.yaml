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
  - { at: 14s, etcdctl: { run: put /owner carol, to: new, from: operator }, as: meanwhile }
  - { at: 16s, boot: old }
expect:
  - { at: 9s, leader: old, followers: [others] }
  - { never: { event: { kind: raft.became-candidate } }, since: 9s, until: 10.8s }
  - { by: 14s, since: 10s, event: { kind: raft.became-leader } }
  - { at: 15s, response: meanwhile, output: OK }
  - { by: 20s, since: 16s, event: { kind: raft.became-follower, machine: old } }
  - { at: 20s, followers: [old], store: { /owner: carol }, on: old }
  - { never: { event: { kind: raft.became-leader } }, since: 14s }
narration:
  - step: 1
    text: $old is the leader because a quorum voted for it in an election. Each election starts a new term. Ten times a second, $old tells its followers that it is alive (a heartbeat).
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: $old loses power, and the heartbeats stop. Each follower waits for a random time of about one to two seconds (the election timeout).
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    ask: Will the follower that times out first always become the leader?
    text: A follower that times out becomes a pre-candidate and asks whether it could win (a pre-vote). Members ignore this for a second after a heartbeat, so the first to ask may lose. After that, they grant it.
    when: { kind: raft.became-pre-candidate }
    replication: true
  - step: 4
    text: A pre-candidate that gets a yes becomes a candidate. It starts the next term, votes for itself and asks for real votes. Each member gives only one vote per term.
    when: { kind: raft.became-candidate }
    replication: true
    clauses:
      - { text: gives only one vote, when: { kind: raft.voted } }
  - step: 5
    text: Two votes of three are a quorum, so the candidate becomes the leader. It begins its term with an empty entry (a no-op).
    when: { kind: raft.became-leader }
    replication: true
    clauses:
      - { text: an empty entry, when: { kind: raft.appended } }
  - step: 6
    text: Writes succeed again, now through $new.
    when: { kind: action.applied, action.id: meanwhile }
    clauses:
      - { text: Writes succeed again, when: { kind: etcdctl.exited, id: meanwhile, code: 0 } }
  - step: 7
    ask: $old was the leader when it lost power. Will it lead again when it boots?
    text: $old boots and loads its log and its old term from its disk. It may not remember that its last entries were committed. A member always starts as a follower.
    when: { kind: machine.powered-on, machine: old, boot: 2 }
    clauses:
      - { text: starts as a follower, when: { kind: raft.became-follower, machine: old } }
  - step: 8
    text: A message from the others brings it the higher term. $old follows the new leader, which sends it the entries that it missed. As at every start, $old publishes its name in a new entry.
    when: { kind: raft.became-follower, machine: old }
    clauses:
      - { text: the entries that it missed, when: { kind: raft.appended, machine: old } }
takeaway: When the leader's heartbeats stop, the others elect a new leader, provided that they are a quorum and can reach each other.
duration: 20s
