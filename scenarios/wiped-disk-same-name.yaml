title: A machine loses its disk and comes back under its name
why: A member's disk breaks. Must you tell the cluster before the machine comes back with an empty one?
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
  - { at: 20s, do: { crash: { machine: m3, disk: wiped } } }
  - { at: 25s, do: { boot: m3 } }
  - { at: 30s, do: { get: { key: /kept, via: m3 } }, as: after }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 24s, members: [m1, m2, m3], on: m1 }
  - { by: 28s, journal: joined the cluster via peer, on: m3, source: etcd }
  - { at: 29s, members: [m1, m2, m3], store: { /kept: "1" }, on: m3 }
  - { at: 31s, response: after, status: 200, body: '"value":"1"' }
  - { always: { leaders: [m1] }, from: 5s }
  - { always: { event: { kind: member.added, machine: m1 }, count: 0 }, from: 20s }
  - { always: { event: { kind: discovery.failed }, count: 0 } }
story:
  - step: 1
    say: m1, m2 and m3 are a cluster and store the key /kept.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m3 loses its power and its disk. For the others it is a member that does not answer.
    when: { kind: action.applied, does.kind: crash }
  - step: 3
    say: m3 comes back with an empty disk. But its name is the same, because it is the id of the machine.
    when: { kind: machine.powered-on, machine: m3, boot: 2 }
  - step: 4
    say: m3 behaves like a new machine. It reads the list and calls the others.
    when: { kind: process.started, machine: m3, program: etcd }
  - step: 5
    say: Its name and address are known, so it takes its old place and gets all data again.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: it takes its old place, when: { kind: cluster.join-accepted, machine: m3 } }
remember: A member that lost its disk gets everything back from the others, under its old name.
ends: 32s
