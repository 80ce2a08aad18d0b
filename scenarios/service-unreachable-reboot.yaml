title: A member reboots while the discovery service cannot be reached
why: The discovery service is down, and a member reboots. Does it find its cluster again?
source: CoreOS cluster discovery, "Communicating with discovery.etcd.io"
edition: "0.4"
# Some times are those of its seed.
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boots: 32s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /kept, value: "1", via: m1 } }, as: before }
  - { at: 20s, do: { discovery: silent } }
  - { at: 25s, do: { reboot: m3 } }
  - { at: 30s, do: { get: { key: /kept, via: m3 } }, as: after }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { by: 28.8s, journal: "Discovery encountered an error: 501: All the given peers are not reachable", on: m3, source: etcd }
  - { by: 29s, followers: [m2, m3] }
  - { at: 29s, members: [m1, m2, m3], on: m3 }
  - { at: 31s, response: after, status: 200, body: '"value":"1"' }
  - { always: { leaders: [m1] }, from: 5s }
  - { always: { event: { kind: process.exited, machine: m3, code: 1 }, count: 0 } }
  - { by: 38s, exit: 1, on: m4 }
  - { at: 39s, diagnosis: service-unreachable, on: m4 }
  - { never: { diagnosis: service-unreachable, on: m3 } }
  - { at: 39s, registry: [m1, m2, m3] }
story:
  - step: 1
    say: m1, m2 and m3 are a cluster. Each has a list of the members on its own disk.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: The discovery service falls silent. The cluster does not notice.
    when: { kind: action.applied, does.kind: discovery }
  - step: 3
    say: m3 reboots. As at every start it asks the service, and waits two and a half seconds in vain.
    when: { kind: action.applied, does.kind: reboot }
    clauses:
      - { text: in vain, when: { kind: http.failed, machine: m3, to: discovery } }
  - step: 4
    say: For a member that is only a warning. m3 calls the members on its own list, and joins.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: joins, when: { kind: cluster.join-accepted, machine: m3 } }
  - step: 5
    say: m4 is new and has no such list. The same silence ends its etcd.
    when: { kind: machine.powered-on, machine: m4 }
    clauses:
      - { text: ends its etcd, when: { kind: process.exited, machine: m4 } }
remember: A member does not need the discovery service. It knows the others from its own disk.
ends: 40s
