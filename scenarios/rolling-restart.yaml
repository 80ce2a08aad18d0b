title: A rolling restart keeps the cluster available
description: An update requires rebooting every machine, and clients should not notice. How fast can you go?
source: etcd documentation, "Failure modes"
etcd-version: "3.6"
# With this seed, m1 wins the first election.
seed: "9"
fixed-seed: true
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 10s, reboot: m3 }
  - { at: 10.5s, etcdctl: { run: put /step 1, to: m1, from: operator }, as: first }
  - { at: 15s, reboot: m2 }
  - { at: 15.5s, etcdctl: { run: put /step 2, to: m1, from: operator }, as: second }
  - { at: 20s, reboot: m1 }
  - { at: 20.5s, etcdctl: { run: put /step 3, to: m2, from: operator }, as: third }
  - { at: 25s, stop: [m1, m2], duration: 10s }
  - { at: 28s, etcdctl: { run: put /step 4, to: m3, from: operator }, as: hasty }
  - { at: 42s, etcdctl: { run: put /step 5, to: m3, from: operator }, as: after }
expect:
  - { at: 9s, leader: m1, followers: [m2, m3] }
  - { at: 11s, response: first, output: OK }
  - { by: 14s, since: 10s, event: { kind: server.listening, machine: m3 } }
  - { at: 14s, followers: [m3], store: { /step: "1" }, on: m3 }
  - { at: 16s, response: second, output: OK }
  - { by: 19s, since: 15s, event: { kind: server.listening, machine: m2 } }
  - { by: 20.1s, since: 19s, event: { kind: raft.became-leader } }
  - { at: 21s, response: third, output: OK }
  - { at: 24s, followers: [m1] }
  - { at: 34s, response: hasty, exit-code: 1 }
  - { at: 43s, response: after, output: OK }
narration:
  - step: 1
    text: m1 is the leader, and m2 and m3 are followers.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m3 reboots. The other two are a majority (a quorum), so a write succeeds. m3 loads its log from disk and catches up.
    when: { kind: action.applied, action.kind: reboot }
    clauses:
      - { text: a write succeeds, when: { kind: etcdctl.exited, id: first, code: 0 } }
      - { text: catches up, when: { kind: server.listening, machine: m3 } }
  - step: 3
    text: m3 is a follower again, so m2 can reboot.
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
