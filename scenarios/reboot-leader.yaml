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
    text: $old is the leader. Ten times a second, it tells its followers that it is alive (a heartbeat).
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    show: [timers, heartbeats]
  - step: 2
    text: $old loses power, and the heartbeats stop. Each follower waits for its election timeout, about one to two seconds.
    when: { kind: action.applied, action.kind: crash }
    show: [timers]
    clauses:
      - { text: $old loses power, when: { kind: machine.crashed, machine: old } }
    what-ifs:
      - label: A follower loses power too
        do: { at: 10.5s, crash: follower }
        text: The last member is no quorum, so nobody is elected until $old boots again. Then there is a leader.
        clauses:
          - { text: until $old boots again, when: { kind: machine.powered-on, machine: old } }
          - { text: Then there is a leader, when: { kind: raft.became-leader } }
  - step: 3
    text: A follower times out, and becomes a pre-candidate. Before it starts a term, it asks whether it could win (a pre-vote).
    when: { kind: raft.became-pre-candidate }
    show: [timers, votes]
    clauses:
      - { text: becomes a pre-candidate }
  - step: 4
    ask: Can the other follower become the leader?
    choices:
      - text: "Yes"
        correct: true
        why: Asking first wins nothing. A member ignores a request for a second after a heartbeat, and may then ask itself.
      - text: "No"
        why: Asking first wins nothing. A member ignores a request for a second after a heartbeat, and may then ask itself.
    text: The other follower ignores the request if its last heartbeat is less than a second old, because the leader may be alive.
    when: { kind: journal.line, text: { matches: "(ignored|cast|rejected) MsgPreVote" } }
    show: [timers, votes]
    clauses:
      - { text: ignores the request }
  - step: 4
    text: Asking first wins nothing. The first pre-candidate that gets a yes becomes a candidate, starts the next term and asks for real votes.
    when: { kind: raft.became-candidate }
    show: [terms, votes]
    clauses:
      - { text: becomes a candidate }
  - step: 5
    text: Two votes of three are a quorum, so $new becomes the leader. It begins its term with an empty entry (a no-op).
    when: { kind: raft.became-leader, machine: new }
    show: [votes, logs]
    clauses:
      - { text: $new becomes the leader }
      - { text: an empty entry, when: { kind: raft.appended, machine: new } }
  - step: 6
    text: Writes succeed again, now through $new.
    when: { kind: action.applied, action.id: meanwhile }
    show: [requests]
    clauses:
      - { text: Writes succeed again, when: { kind: etcdctl.exited, id: meanwhile, code: 0 } }
  - step: 7
    ask: $old was the leader when it lost power. In which role will it boot?
    choices:
      - text: Leader
        why: A member stores its term and its vote, but not its role.
      - text: Candidate
        why: A member campaigns only after its election timeout.
      - text: Follower
        correct: true
        why: Every member starts as a follower, and waits to hear from a leader.
    text: $old boots, loads its log and its old term from its disk, and starts as a follower.
    when: { kind: machine.powered-on, machine: old, boot: 2 }
    show: [terms]
    clauses:
      - { text: starts as a follower, when: { kind: raft.became-follower, machine: old } }
  - step: 8
    text: $old learns the higher term, and the new leader sends it the entries that it missed.
    when: { kind: raft.became-follower, machine: old }
    show: [terms, logs, appends]
    clauses:
      - { text: the entries that it missed, when: { kind: raft.appended, machine: old } }
takeaway: When the leader's heartbeats stop, the others elect a new leader, provided that they are a quorum and can reach each other.
duration: 20s
