title: A follower reboots and catches up
description: Machines need to reboot, for example after an update. Is the cluster available while one member is down?
source: CoreOS cluster discovery, "Existing Clusters"; etcd 0.4.9 as measured
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boot-at: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /kept, value: "1", from: m1 } }, as: before }
  - { at: 20s, do: { reboot: m3 } }
  - { at: 20.5s, do: { put: { key: /meanwhile, value: "2", from: m2, redirects: 1 } }, as: meanwhile }
  - { at: 25s, do: { get: { key: /meanwhile, from: m3 } }, as: after }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 21s, response: meanwhile, status: 201 }
  - { at: 24s, followers: [m2, m3], members: [m1, m2, m3], on: m3 }
  - { at: 24s, store: { /kept: "1", /meanwhile: "2" }, on: m3 }
  - { at: 26s, response: after, status: 200, body: { contains: '"value":"2"' } }
  - { by: 24s, journal: Peer URLs in log, on: m3, source: etcd }
  - { always: { leaders: [m1] }, from: 5s }
  - { never: { event: { kind: raft.became-candidate } } }
  - { always: { event: { kind: member.removed }, count: 0 } }
narration:
  - step: 1
    text: m1 is the leader, and m2 and m3 are followers. All three store the key /kept.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m3 reboots. The other two members are still a majority (a quorum).
    when: { kind: action.applied, action.kind: reboot }
  - step: 3
    text: So writes are still committed.
    when: { kind: action.applied, action.id: meanwhile }
  - step: 4
    text: m3 loads its log from disk. It reads the discovery URL again and contacts its peers.
    when: { kind: process.started, machine: m3, program: etcd }
  - step: 5
    text: m3 is still in the member list, so it rejoins as the same member. The leader sends it the log entries it missed.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: it rejoins as the same member, when: { kind: cluster.join-accepted, machine: m3 } }
takeaway: A three-member cluster keeps its quorum when one member is down.
duration: 27s
