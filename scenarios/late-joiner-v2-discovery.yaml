title: A machine comes late, and there is no place for it
why: In etcd 0.4 a fourth machine became a member. What does etcd 3.4 do with it?
source: Flatcar cluster discovery, "New clusters" and "Existing clusters"
edition: "3.4"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
# Machines and steps are those of late-joiner.
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 4s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 8s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boots: 30s, user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 15s, do: { put: { key: /before, value: "1", via: m1 } }, as: before }
  - { at: 20s, do: { crash: m3 } }
  - { at: 45s, do: { put: { key: /after, value: "2", via: m4 } }, as: after }
expect:
  - { at: 19s, members: [m1, m2, m3], on: m1 }
  - { at: 44s, members: [m1, m2, m3], on: m1 }
  - { at: 44s, journal: falling back to proxy, on: m4 }
  - { at: 46s, registry: [m1, m2, m3] }
  - { at: 50s, response: after, status: 201 }
  - { at: 50s, store: { /after: "2" }, on: m2 }
  - { always: discovery-size-respected }
story:
  - step: 1
    say: The token wants three members. m1, m2 and m3 have become the cluster.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m3 loses its power. Its address stays on the list for ever.
    when: { kind: action.applied, does.kind: crash }
  - step: 3
    say: A fourth machine boots. There are three addresses on the list, so it finds no place, though one of the three is dead.
    when: { kind: machine.powered-on, machine: m4 }
    clauses:
      - { text: it finds no place, when: { kind: discovery.failed, machine: m4 } }
  - step: 4
    say: m4 becomes a proxy. It passes what a client writes on to a member.
    when: { kind: proxy.started, machine: m4 }
    clauses:
      - { text: passes what a client writes on, when: { kind: client.responded, id: after } }
remember: One machine too many becomes a proxy. It never takes a dead member's place.
ends: 55s
