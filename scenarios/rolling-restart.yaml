title: A rolling restart keeps the cluster available
description: An update requires rebooting every machine, and clients should not notice. How fast can you go?
source: etcd 0.4.9 as measured, on the cluster from "New Clusters"
etcd-version: "0.4"
seed: "3"
fixed-seed: true
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boot-at: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 20s, do: { reboot: m3 } }
  - { at: 20.5s, do: { put: { key: /step, value: "1", from: m1 } }, as: first }
  - { at: 25s, do: { reboot: m2 } }
  - { at: 25.5s, do: { put: { key: /step, value: "2", from: m1 } }, as: second }
  - { at: 30s, do: { reboot: m1 } }
  - { at: 30.6s, do: { put: { key: /step, value: "3", from: m2 } }, as: third }
  - { at: 40s, do: { reboot: [m1, m2] } }
  - { at: 40.2s, do: { put: { key: /step, value: "4", from: m3, timeout: 10s } }, as: hasty }
  - { at: 50s, do: { put: { key: /step, value: "5", from: m3 } }, as: after }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { by: 22s, response: first, status: 201 }
  - { at: 24s, followers: [m3] }
  - { by: 27s, response: second, status: 200 }
  - { at: 29s, followers: [m2, m3] }
  - { by: 32s, response: third, status: 200 }
  - { at: 39s, followers: [m1] }
  - { by: 45s, response: hasty, failure: refused }
  - { by: 52s, response: after, status: 200 }
narration:
  - step: 1
    text: m1 is the leader, and m2 and m3 are followers.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m3 reboots. The other two are a majority (a quorum), so writes succeed.
    when: { kind: action.applied, action.kind: reboot }
    clauses:
      - { text: writes succeed, when: { kind: client.responded, id: first } }
  - step: 3
    text: m3 is a follower again, so m2 can reboot.
    when: { kind: action.applied, action.kind: reboot }
    clauses:
      - { text: m2 can reboot, when: { kind: machine.powered-on, machine: m2, boot: 2 } }
  - step: 4
    text: The leader reboots last. The others elect a new leader, and writes succeed.
    when: { kind: action.applied, action.kind: reboot }
    clauses:
      - { text: elect a new leader, when: { kind: raft.became-leader } }
      - { text: writes succeed, when: { kind: client.responded, id: third } }
  - step: 5
    text: Now an operator in a hurry reboots two machines at once.
    when: { kind: action.applied, action.kind: reboot }
  - step: 6
    text: One of three is not a quorum. The write blocks, then fails.
    when: { kind: action.applied, action.id: hasty }
    clauses:
      - { text: fails, when: { kind: client.failed, id: hasty } }
  - step: 7
    text: Once the quorum is restored, writes succeed again.
    when: { kind: action.applied, action.id: after }
    clauses:
      - { text: writes succeed again, when: { kind: client.responded, id: after } }
takeaway: Restart one member at a time, and wait for it to rejoin before restarting the next.
duration: 55s
