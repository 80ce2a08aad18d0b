title: The discovery service is down, and the machines wait longer each time
why: Three new machines boot while the discovery service is down. When it is back, nothing happens at first.
source: Flatcar cluster discovery, "Communicating with discovery.etcd.io"
edition: "3.4"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 1s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 2s, user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 500ms, do: { discovery: refusing } }
  - { at: 40s, do: { discovery: up } }
expect:
  - { at: 35s, journal: "cluster status check: error connecting to https://discovery.etcd.io, retrying in 32s", on: m1 }
  - { at: 35s, registry: [] }
  - { by: 80s, members: [m1, m2, m3], on: m1 }
  - { never: { event: { kind: process.exited, machine: m1 } } }
story:
  - step: 1
    say: The service refuses all calls. A machine asks again after two seconds, then after four, eight, sixteen and thirty-two.
    when: { kind: machine.powered-on, machine: m1 }
  - step: 2
    say: The service is back, but no machine asks yet. Each waits until its own pause is over.
    when: { kind: action.applied, does.kind: discovery, does.state: up }
  - step: 3
    say: One after the other they write their address on the list. The last one completes it, and they vote.
    when: { kind: http.requested }
    known: true
    clauses:
      - { text: they vote, when: { kind: raft.became-leader } }
remember: A new machine needs the discovery service, and tries until it gets through.
ends: 90s
