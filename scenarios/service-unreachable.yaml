title: The first machine boots while the discovery service cannot be reached
why: A machine boots for the first time, and the discovery service is down. Does it need help later?
source: CoreOS cluster discovery, "Communicating with discovery.etcd.io"
edition: "0.4"
# Some times are those of its seed.
seed: "1"
any-seed: false
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 25s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 0s, do: { discovery: silent } }
  - { at: 10s, do: { discovery: refusing } }
  - { at: 20s, do: { discovery: up } }
expect:
  - { by: 4s, exit: 1, on: m1 }
  - { by: 4s, journal: "501: All the given peers are not reachable", on: m1, source: etcd }
  - { by: 4s, journal: "the new instance, must register itself to discovery service as required", on: m1, source: etcd }
  - { at: 13s, event: { kind: process.started, machine: m1, program: etcd }, count: 1 }
  - { at: 14s, event: { kind: discovery.failed, machine: m1, reason: service-unreachable }, count: 2 }
  - { at: 19s, registry: [], state: none, leader: none }
  - { at: 19s, diagnosis: service-unreachable, on: m1 }
  - { by: 25s, leader: m1, members: [m1] }
  - { by: 30s, leader: m1, followers: [m2] }
  - { at: 34s, registry: [m1, m2], state: started, members: [m1, m2] }
  - { never: { diagnosis: service-unreachable, on: m2 } }
story:
  - step: 1
    say: m1 boots with a fresh token, but the discovery service does not answer.
    when: { kind: machine.powered-on, machine: m1 }
  - step: 2
    say: etcd asks twice, and waits a second each time.
    when: { kind: process.started, machine: m1, program: etcd }
  - step: 3
    say: m1 belongs to no cluster and cannot register, so its etcd ends. systemd starts it again ten seconds later.
    when: { kind: discovery.failed, machine: m1 }
  - step: 4
    say: Now the service refuses at once. The next try is shorter, and ends in the same way.
    when: { kind: action.applied, does.kind: discovery, does.state: refusing }
  - step: 5
    say: The service works again. At its next try m1 starts the cluster.
    when: { kind: action.applied, does.kind: discovery, does.state: up }
    clauses:
      - { text: m1 starts the cluster, when: { kind: cluster.created, machine: m1 } }
  - step: 6
    say: m2 boots later, and for m2 all is as usual.
    when: { kind: machine.powered-on, machine: m2 }
remember: A new machine needs the discovery service, and tries until it gets through.
ends: 35s
