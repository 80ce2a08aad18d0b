title: "An auto-scaling group: nine members and 21 standbys"
description: An auto-scaling group boots every machine with the same cloud-config. If all thirty were members, every write would need a majority (a quorum) of sixteen.
source: CoreOS cluster discovery, "Existing Clusters"
etcd-version: "0.4"
seed: "1"
fixed-seed: true
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 1s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boot-at: 2s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boot-at: 3s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m5, private-ipv4: 10.10.10.5, boot-at: 4s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m6, private-ipv4: 10.10.10.6, boot-at: 5s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m7, private-ipv4: 10.10.10.7, boot-at: 6s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m8, private-ipv4: 10.10.10.8, boot-at: 7s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m9, private-ipv4: 10.10.10.9, boot-at: 8s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m10, private-ipv4: 10.10.10.10, boot-at: 9s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m11, private-ipv4: 10.10.10.11, boot-at: 10s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m12, private-ipv4: 10.10.10.12, boot-at: 11s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m13, private-ipv4: 10.10.10.13, boot-at: 12s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m14, private-ipv4: 10.10.10.14, boot-at: 13s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m15, private-ipv4: 10.10.10.15, boot-at: 14s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m16, private-ipv4: 10.10.10.16, boot-at: 15s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m17, private-ipv4: 10.10.10.17, boot-at: 16s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m18, private-ipv4: 10.10.10.18, boot-at: 17s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m19, private-ipv4: 10.10.10.19, boot-at: 18s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m20, private-ipv4: 10.10.10.20, boot-at: 19s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m21, private-ipv4: 10.10.10.21, boot-at: 20s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m22, private-ipv4: 10.10.10.22, boot-at: 21s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m23, private-ipv4: 10.10.10.23, boot-at: 22s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m24, private-ipv4: 10.10.10.24, boot-at: 23s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m25, private-ipv4: 10.10.10.25, boot-at: 24s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m26, private-ipv4: 10.10.10.26, boot-at: 25s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m27, private-ipv4: 10.10.10.27, boot-at: 26s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m28, private-ipv4: 10.10.10.28, boot-at: 27s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m29, private-ipv4: 10.10.10.29, boot-at: 28s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m30, private-ipv4: 10.10.10.30, boot-at: 29s, user-data: user-data/auto-scaling.cloud-config.yaml }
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
