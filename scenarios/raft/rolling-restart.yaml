title: A rolling restart keeps the cluster available
description: An update requires rebooting every machine, and clients should not notice. How fast can you go?
source: etcd documentation, "Failure modes"
etcd-version: "3.6"
# Any seed works. With this one, m1 wins the first election.
seed: "9"
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 9s, select: { role: leader, as: head } }
  - { at: 9s, select: { role: followers, as: others } }
  - { at: 9s, select: { role: follower, as: early } }
  - { at: 10s, reboot: early }
  # While one follower is down, the role selects the other.
  - { at: 10.5s, select: { role: follower, as: late } }
  - { at: 10.5s, etcdctl: { run: put /step 1, to: head, from: operator }, as: first }
  - { at: 15s, reboot: late }
  - { at: 15.5s, etcdctl: { run: put /step 2, to: head, from: operator }, as: second }
  - { at: 20s, reboot: head }
  - { at: 20.5s, etcdctl: { run: put /step 3, to: late, from: operator }, as: third }
  # Two followers stop, because a leader that hands over to a stopping member keeps running for 7 s.
  - { at: 25s, select: { role: leader, as: survivor } }
  - { at: 25s, stop: followers, duration: 10s }
  - { at: 28s, etcdctl: { run: put /step 4, to: survivor, from: operator }, as: hasty }
  - { at: 42s, etcdctl: { run: put /step 5, to: survivor, from: operator }, as: after }
expect:
  - { at: 9s, leader: head, followers: [others] }
  - { at: 11s, response: first, output: OK }
  - { by: 14s, since: 10s, event: { kind: server.listening, machine: early } }
  - { at: 14s, followers: [early], store: { /step: "1" }, on: early }
  - { at: 16s, response: second, output: OK }
  - { by: 19s, since: 15s, event: { kind: server.listening, machine: late } }
  - { by: 20.1s, since: 19s, event: { kind: raft.became-leader } }
  - { at: 21s, response: third, output: OK }
  - { at: 24s, followers: [head] }
  - { at: 34s, response: hasty, exit-code: 1 }
  - { at: 43s, response: after, output: OK }
narration:
  - step: 1
    text: $head is the leader, and $others are followers.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: $early reboots. The other two are a majority (a quorum), so a write succeeds. $early loads its log from disk and catches up.
    when: { kind: action.applied, action.kind: reboot }
    clauses:
      - { text: a write succeeds, when: { kind: etcdctl.exited, id: first, code: 0 } }
      - { text: catches up, when: { kind: server.listening, machine: early } }
  - step: 3
    text: $early is a follower again, so $late can reboot.
    when: { kind: action.applied, action.kind: reboot }
  - step: 4
    text: The leader reboots last. It hands over the leadership before it stops, so there is no election timeout to wait for, and writes succeed.
    when: { kind: action.applied, action.kind: reboot }
    clauses:
      - { text: hands over the leadership, when: { kind: raft.became-leader } }
      - { text: writes succeed, when: { kind: etcdctl.exited, id: third, code: 0 } }
  - step: 5
    text: Now an operator in a hurry takes two machines down at once. One of three is not a quorum, so a write times out.
    when: { kind: action.applied, action.kind: stop }
    clauses:
      - { text: a write times out, when: { kind: etcdctl.exited, id: hasty, code: 1 } }
  - step: 6
    text: Once the quorum is restored, writes succeed again.
    when: { kind: machine.powered-on }
    clauses:
      - { text: writes succeed again, when: { kind: etcdctl.exited, id: after, code: 0 } }
takeaway: A cluster of three or more stays available if you restart one member at a time, and wait for it to catch up.
duration: 43s
