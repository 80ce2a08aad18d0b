title: Thirty machines, and three members
why: A group of machines grows and shrinks by itself, always with the same configuration. In etcd 3.4 the token says how many of them are members.
source: Flatcar cluster discovery, "New clusters"
edition: "3.4"
seed: "1"
any-seed: false
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3, ip: 10.10.10.200 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 1s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 2s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boots: 3s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m5, private-ipv4: 10.10.10.5, boots: 4s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m6, private-ipv4: 10.10.10.6, boots: 5s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m7, private-ipv4: 10.10.10.7, boots: 6s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m8, private-ipv4: 10.10.10.8, boots: 7s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m9, private-ipv4: 10.10.10.9, boots: 8s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m10, private-ipv4: 10.10.10.10, boots: 9s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m11, private-ipv4: 10.10.10.11, boots: 10s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m12, private-ipv4: 10.10.10.12, boots: 11s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m13, private-ipv4: 10.10.10.13, boots: 12s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m14, private-ipv4: 10.10.10.14, boots: 13s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m15, private-ipv4: 10.10.10.15, boots: 14s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m16, private-ipv4: 10.10.10.16, boots: 15s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m17, private-ipv4: 10.10.10.17, boots: 16s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m18, private-ipv4: 10.10.10.18, boots: 17s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m19, private-ipv4: 10.10.10.19, boots: 18s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m20, private-ipv4: 10.10.10.20, boots: 19s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m21, private-ipv4: 10.10.10.21, boots: 20s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m22, private-ipv4: 10.10.10.22, boots: 21s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m23, private-ipv4: 10.10.10.23, boots: 22s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m24, private-ipv4: 10.10.10.24, boots: 23s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m25, private-ipv4: 10.10.10.25, boots: 24s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m26, private-ipv4: 10.10.10.26, boots: 25s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m27, private-ipv4: 10.10.10.27, boots: 26s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m28, private-ipv4: 10.10.10.28, boots: 27s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m29, private-ipv4: 10.10.10.29, boots: 28s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m30, private-ipv4: 10.10.10.30, boots: 29s, user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 45s, do: { put: { key: /message, value: hello, via: m30 } }, as: last }
  - { at: 50s, do: { crash: m2 } }
  - { at: 60s, do: { put: { key: /message, value: again, via: m30 } }, as: after }
expect:
  - { by: 20s, members: [m1, m2, m3], on: m1 }
  - { at: 40s, registry: [m1, m2, m3] }
  - { at: 40s, journal: "falling back to proxy", on: m4 }
  - { at: 40s, journal: "falling back to proxy", on: m30 }
  - { at: 46s, response: last, status: 201 }
  - { at: 70s, response: after, status: 200 }
  - { at: 70s, members: [m1, m2, m3], on: m1 }
  - { always: discovery-size-respected }
story:
  - step: 1
    say: Thirty machines get the same configuration. The first three become the cluster.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: Each of the others finds no free place and becomes a proxy.
    when: { kind: process.started, machine: m4, program: etcd }
    known: true
  - step: 3
    say: A client may use any machine. m30 passes its write on to a member.
    when: { kind: action.applied, does.id: last }
  - step: 4
    say: A member dies. Two of three go on, and no proxy takes its place.
    when: { kind: action.applied, does.kind: crash }
  - step: 5
    say: m30 finds a living member, and the write succeeds.
    when: { kind: action.applied, does.id: after }
    clauses:
      - { text: the write succeeds, when: { kind: client.responded, id: after, status: 200 } }
remember: One machine too many becomes a proxy. It never takes a dead member's place.
ends: 75s
