title: A follower reboots
why: Machines must be rebooted, for example after an update. Does the cluster stop while one of its members is away?
source: CoreOS cluster discovery, "Existing Clusters"; etcd 0.4.9 as measured
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /kept, value: "1", via: m1 } }, as: before }
  - { at: 20s, do: { reboot: m3 } }
  - { at: 20.5s, do: { put: { key: /meanwhile, value: "2", via: m2, redirects: 1 } }, as: meanwhile }
  - { at: 25s, do: { get: { key: /meanwhile, via: m3 } }, as: after }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 21s, response: meanwhile, status: 201 }
  - { at: 24s, followers: [m2, m3], members: [m1, m2, m3], on: m3 }
  - { at: 24s, store: { /kept: "1", /meanwhile: "2" }, on: m3 }
  - { at: 26s, response: after, status: 200, body: '"value":"2"' }
  - { by: 24s, journal: Peer URLs in log, on: m3, source: etcd }
  - { always: { leaders: [m1] }, from: 5s }
  - { never: { event: { kind: raft.became-candidate } } }
  - { always: { event: { kind: member.removed }, count: 0 } }
story:
  - step: 1
    say: m1 leads, m2 and m3 follow. All three store the key /kept.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m3 reboots. Two of three members are left, which is a majority.
    when: { kind: action.applied, does.kind: reboot }
  - step: 3
    say: So clients can still write.
    when: { kind: action.applied, does.id: meanwhile }
  - step: 4
    say: m3 finds its data on the disk. It reads the list again, and calls the others.
    when: { kind: process.started, machine: m3, program: etcd }
  - step: 5
    say: They know m3, too, so it is no new member. The leader sends it what it has missed.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: it is no new member, when: { kind: cluster.join-accepted, machine: m3 } }
remember: Three members can lose one and go on.
ends: 27s
