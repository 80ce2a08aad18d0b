title: A member with a wiped disk rejoins under its old name
description: A member's disk fails. In etcd 0.4, must you reconfigure the cluster before the machine returns with an empty one?
source: CoreOS cluster discovery, "Existing Clusters"; etcd 0.4.9 as measured
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
cluster: { size: 3, boot-at: [0s, 2s, 4s], user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, put: { key: /kept, value: "1", from: m1 }, as: before }
  - { at: 20s, crash: { machine: m3, disk: wiped } }
  - { at: 25s, boot: m3 }
  - { at: 30s, get: { key: /kept, from: m3 }, as: after }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 24s, members: [m1, m2, m3], on: m1 }
  - { by: 28s, since: 20s, journal: joined the cluster via peer, on: m3, source: etcd }
  - { at: 29s, members: [m1, m2, m3], store: { /kept: "1" }, on: m3 }
  - { at: 31s, response: after, status: 200, body: { contains: '"value":"1"' } }
  - { always: { leaders: [m1] }, since: 5s }
  - { always: { event: { kind: member.added, machine: m1 }, count: 0 }, since: 20s }
  - { always: { event: { kind: discovery.failed }, count: 0 } }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster and store the key /kept.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m3 loses power and its disk. To the others, it is just an unreachable member.
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: m3 comes back with an empty disk. Its member name is unchanged, because it is the machine ID.
    when: { kind: machine.powered-on, machine: m3, boot: 2 }
  - step: 4
    text: m3 behaves like a new machine. It reads the discovery URL and contacts the registered peers.
    when: { kind: process.started, machine: m3, program: etcd }
  - step: 5
    text: Its name and peer address are in the member list, so it rejoins as the same member, and the leader replicates all data to it.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: it rejoins as the same member, when: { kind: cluster.join-accepted, machine: m3 } }
takeaway: etcd 0.4 lets a wiped member rejoin, which is unsafe in Raft because its votes and acknowledged entries are lost. In etcd 3, remove the member and add it again.
duration: 32s
