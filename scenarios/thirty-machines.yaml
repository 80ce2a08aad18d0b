title: Thirty machines share one configuration
why: A group of machines grows and shrinks by itself, always with the same configuration. If all thirty had a vote, each write would need sixteen of them.
source: CoreOS cluster discovery, "Existing Clusters"
edition: "0.4"
seed: "1"
any-seed: false
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 1s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 2s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boots: 3s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m5, private-ipv4: 10.10.10.5, boots: 4s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m6, private-ipv4: 10.10.10.6, boots: 5s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m7, private-ipv4: 10.10.10.7, boots: 6s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m8, private-ipv4: 10.10.10.8, boots: 7s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m9, private-ipv4: 10.10.10.9, boots: 8s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m10, private-ipv4: 10.10.10.10, boots: 9s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m11, private-ipv4: 10.10.10.11, boots: 10s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m12, private-ipv4: 10.10.10.12, boots: 11s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m13, private-ipv4: 10.10.10.13, boots: 12s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m14, private-ipv4: 10.10.10.14, boots: 13s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m15, private-ipv4: 10.10.10.15, boots: 14s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m16, private-ipv4: 10.10.10.16, boots: 15s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m17, private-ipv4: 10.10.10.17, boots: 16s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m18, private-ipv4: 10.10.10.18, boots: 17s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m19, private-ipv4: 10.10.10.19, boots: 18s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m20, private-ipv4: 10.10.10.20, boots: 19s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m21, private-ipv4: 10.10.10.21, boots: 20s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m22, private-ipv4: 10.10.10.22, boots: 21s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m23, private-ipv4: 10.10.10.23, boots: 22s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m24, private-ipv4: 10.10.10.24, boots: 23s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m25, private-ipv4: 10.10.10.25, boots: 24s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m26, private-ipv4: 10.10.10.26, boots: 25s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m27, private-ipv4: 10.10.10.27, boots: 26s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m28, private-ipv4: 10.10.10.28, boots: 27s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m29, private-ipv4: 10.10.10.29, boots: 28s, user-data: user-data/auto-scaling.cloud-config.yaml }
  - { name: m30, private-ipv4: 10.10.10.30, boots: 29s, user-data: user-data/auto-scaling.cloud-config.yaml }
steps:
  - { at: 35s, do: { get: { key: /message, via: m1, to: m30, redirects: 0 } }, as: redirected }
  - { at: 40s, do: { crash: m5 } }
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
  - { always: { leaders: [m1] }, from: 5s }
  - { always: { event: { kind: process.exited, program: etcd, code: 1 }, count: 0 } }
  - { always: { event: { kind: member.removed, machine: m1 }, count: 0 }, until: 69s }
  - { always: one-cluster-per-token }
story:
  - step: 1
    say: An auto-scaling group gives thirty machines the same configuration. The first one starts the cluster.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: Eight more join it. Now the cluster has the nine members that it wants.
    when: { kind: process.started, machine: m2, program: etcd }
    known: true
  - step: 3
    say: The tenth machine finds no free place. That is no failure. It becomes a standby, which has no data and sends clients to the leader.
    when: { kind: process.started, machine: m10, program: etcd }
  - step: 4
    say: So do the twenty after it. All thirty are on the list of the token, members and standbys alike.
    when: { kind: process.started, machine: m11, program: etcd }
    known: true
  - step: 5
    say: A client may ask any of them. The standby m30 sends it on to the leader.
    when: { kind: action.applied, does.id: redirected }
  - step: 6
    say: m5, a member, loses its power. It still counts as a member.
    when: { kind: action.applied, does.kind: crash }
  - step: 7
    say: Thirty seconds later the leader removes m5. (Without our setting it waits half an hour.)
    when: { kind: member.removed, machine: m1 }
  - step: 8
    say: Each standby looks for a free place every five seconds. m30 is the first to see this one, and joins.
    when: { kind: http.requested, machine: m30, path: /join }
remember: One configuration serves any number of machines. Nine vote, the others wait for a free place.
ends: 80s
