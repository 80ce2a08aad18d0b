title: Leader election after the leader reboots
description: All writes go through the leader. What happens when the leader itself reboots?
source: CoreOS cluster discovery, "Existing Clusters"; etcd 0.4.9 as measured
etcd-version: "0.4"
# Some timings depend on this seed.
seed: "2"
fixed-seed: true
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boot-at: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /kept, value: "1", from: m1 } }, as: before }
  - { at: 20s, do: { reboot: m1 } }
  - { at: 20.6s, do: { put: { key: /meanwhile, value: "2", from: m2, redirects: 1 } }, as: meanwhile }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 20.1s, leaders: [] }
  - { by: 20.5s, leader: m3, followers: [m2] }
  - { by: 20.5s, event: { kind: raft.became-leader, machine: m3, term: 1 } }
  - { at: 20.9s, response: meanwhile, status: 201 }
  - { at: 24s, leader: m3, followers: [m1, m2], members: [m1, m2, m3], on: m1 }
  - { at: 24s, store: { /kept: "1", /meanwhile: "2" }, on: m1 }
  - { at: 24s, registry: [m1, m2, m3], discovery-state: started }
  - { always: { event: { kind: cluster.created }, count: 0 }, from: 5s }
  - { always: { leaders: [m3] }, from: 21s }
narration:
  - step: 1
    text: m1 has bootstrapped the cluster and is the leader.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m1 reboots. The followers stop receiving its periodic messages (heartbeats).
    when: { kind: action.applied, action.kind: reboot }
  - step: 3
    text: After 200 to 400 ms without a heartbeat (the election timeout), a follower becomes a candidate and requests votes.
    when: { kind: raft.became-candidate }
  - step: 4
    text: m3 wins the election and is the leader for term 1. Terms number the elections, and a higher term overrides a lower one.
    when: { kind: raft.became-leader, machine: m3 }
  - step: 5
    text: m1 is back. The _state key that it created still exists, so it joins like any other machine.
    when: { kind: process.started, machine: m1, program: etcd }
    clauses:
      - { text: The _state key that it created still exists, when: { kind: discovery.state-found, machine: m1 } }
  - step: 6
    text: The former leader becomes a follower. m3 sends it the log entries it missed.
    when: { kind: http.requested, machine: m1, path: /join }
    clauses:
      - { text: The former leader becomes a follower, when: { kind: raft.became-follower, machine: m1 } }
takeaway: When the leader's heartbeats stop, the remaining majority elects a new leader automatically.
duration: 27s
