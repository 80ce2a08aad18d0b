title: The discovery service accepts calls and never answers
why: A service that refuses is one thing. A service that says nothing is another.
source: Flatcar cluster discovery, "Communicating with discovery.etcd.io"
edition: "3.4"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 10s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 21s, user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 500ms, do: { discovery: hanging } }
  - { at: 20s, do: { discovery: up } }
expect:
  - { by: 8s, on: m1, exit: 1 }
  - { at: 8s, journal: "failed to join discovery cluster (context deadline exceeded)", on: m1 }
  - { at: 19s, registry: [] }
  - { by: 38s, members: [m1, m2, m3], on: m1 }
  - { always: discovery-size-respected }
  - { at: 40s, diagnosis: service-unreachable, on: m1 }
story:
  - step: 1
    say: The discovery service accepts every call and answers none.
    when: { kind: machine.powered-on, machine: m1 }
  - step: 2
    say: If the service accepts the call and says nothing, etcd waits five seconds and ends.
    when: { kind: http.requested, machine: m1 }
    clauses:
      - { text: ends, when: { kind: process.exited, machine: m1 } }
  - step: 3
    say: m2's etcd ends in the same way. systemd starts both again after ten seconds.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: ends in the same way, when: { kind: process.exited, machine: m2 } }
  - step: 4
    say: The service answers again. m3 is the first on the list.
    when: { kind: action.applied, does.kind: discovery, does.state: up }
    clauses:
      - { text: m3 is the first, when: { kind: discovery.registered, machine: m3 } }
  - step: 5
    say: m2 and m1 follow at their next start, and the cluster is complete.
    when: { kind: process.started, machine: m2, program: etcd }
    known: true
    clauses:
      - { text: the cluster is complete, when: { kind: raft.became-leader } }
remember: A new machine needs the discovery service, and tries until it gets through.
ends: 40s
