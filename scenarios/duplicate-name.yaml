title: Three machines with the same name, and no cluster
why: All machines get the same configuration. One line of it should differ.
source: Flatcar cluster discovery, "New clusters"
edition: "3.4"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/same-name.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/same-name.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 4s, user-data: user-data/same-name.butane.yaml }
expect:
  - { at: 12s, journal: "member with duplicated name has registered", on: m1 }
  - { at: 12s, journal: "member with duplicated name has registered", on: m2 }
  - { at: 12s, journal: "member with duplicated name has registered", on: m3 }
  - { at: 30s, journal: "has previously registered with discovery service token", on: m1 }
  - { never: { event: { kind: raft.became-candidate } } }
  - { at: 40s, diagnosis: duplicate-name, on: m1 }
story:
  - step: 1
    say: The configuration gives every machine the same name. Their addresses differ, so the list takes all three.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: When the list is complete, all three read it, find one name three times, and end.
    when: { kind: discovery.failed, reason: duplicate-name }
  - step: 3
    say: systemd starts them again. Now the list refuses them, because their addresses are already on it. Only a new token helps.
    when: { kind: process.started, machine: m1, program: etcd }
    clauses:
      - { text: the list refuses them, when: { kind: discovery.failed, reason: previously-registered } }
remember: Give each machine its own name, or none.
ends: 40s
