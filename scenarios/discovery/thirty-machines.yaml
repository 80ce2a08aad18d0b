title: "An auto-scaling group: nine members and 21 standbys"
description: An auto-scaling group boots every machine with the same cloud-config. If all thirty were members, every write would need a majority (a quorum) of sixteen.
source: CoreOS cluster discovery, "Existing Clusters"
etcd-version: "0.4"
# The seed decides which standby takes the free place. The expectations and the narration name m30.
seed: "1"
fixed-seed: true
start: 2014-08-10T14:00:00Z
cluster: { size: 30, user-data: user-data/auto-scaling.cloud-config.yaml }
steps:
  - { at: 35s, get: { key: /message, from: m1, to: m30, redirects: 0 }, as: redirected }
  - { at: 40s, crash: m5 }
expect:
  - { by: 3s, leader: m1 }
  - { by: 12s, leader: m1, followers: [m2, m3, m4, m5, m6, m7, m8, m9] }
  - { at: 39s, members: [m1, m2, m3, m4, m5, m6, m7, m8, m9], on: m1 }
  - { at: 39s, event: { kind: discovery.failed, reason: cluster-full }, count: 21 }
  - { at: 39s, journal: starting in standby mode, on: m10, source: etcd }
  - { at: 39s, journal: starting in standby mode, on: m30, source: etcd }
  - { at: 37s, response: redirected, status: 307 }
  - { at: 69s, members: [m1, m2, m3, m4, m5, m6, m7, m8, m9], on: m1 }
  - { by: 72s, journal: "removing node: ", on: m1, source: etcd }
  - { by: 72s, event: { kind: member.removed, machine: m1 } }
  - { by: 77s, journal: join through leader, on: m30, source: etcd }
  - { at: 79s, members: [m1, m2, m3, m4, m6, m7, m8, m9, m30], on: m1 }
  - { at: 79s, leader: m1, followers: [m2, m3, m4, m6, m7, m8, m9, m30] }
  - { at: 79s, diagnosis: full-cluster, on: m10 }
  - { at: 79s, diagnosis: full-cluster, on: m30 }
  - { never: { diagnosis: full-cluster, on: m9 } }
  - { always: { leaders: [m1] }, since: 5s }
  - { always: { event: { kind: process.exited, program: etcd, code: 1 }, count: 0 } }
  - { always: { event: { kind: member.removed, machine: m1 }, count: 0 }, until: 69s }
  - { always: one-cluster-per-token }
narration:
  - step: 1
    text: Thirty machines get the same cloud-config. The first one bootstraps the cluster.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: Eight more join. The cluster has now reached its active size of nine members.
    when: { kind: process.started, machine: m2, program: etcd }
    collapse: true
  - step: 3
    text: The tenth machine finds the cluster full, which is not an error. It becomes a standby, which stores no data and redirects clients to the leader.
    when: { kind: process.started, machine: m10, program: etcd }
    claims: [coreos/any-number-of-machines]
  - step: 4
    text: So do the next twenty. All thirty are registered at the discovery URL, both members and standbys.
    when: { kind: process.started, machine: m11, program: etcd }
    collapse: true
  - step: 5
    text: A client can use any machine. The standby m30 redirects it to the leader.
    when: { kind: action.applied, action.id: redirected }
  - step: 6
    text: m5, a member, loses power. It is still in the member list.
    when: { kind: action.applied, action.kind: crash }
  - step: 7
    text: Thirty seconds later the leader removes m5. (The default remove delay is half an hour.)
    when: { kind: member.removed, machine: m1 }
  - step: 8
    text: Every five seconds, each standby checks whether the cluster is below its active size. m30 notices first and joins.
    when: { kind: http.requested, machine: m30, path: /join }
takeaway: In etcd 0.4, one cloud-config works for any number of machines. By default nine become members, and the rest wait as standbys.
duration: 80s
