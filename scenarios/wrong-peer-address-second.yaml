title: The second machine gives out an address that the first cannot reach
why: A cluster of one works well. Then a second machine joins, and no write succeeds any more.
source: CoreOS cluster discovery, "Setting Peer Addresses Correctly"
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, region: here, private-ipv4: 10.10.10.1, public-ipv4: 203.0.113.1, boots: 0s, user-data: user-data/public-address.cloud-config.yaml }
  - { name: m2, region: there, private-ipv4: 10.10.10.2, public-ipv4: 203.0.113.2, boots: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, region: here, private-ipv4: 10.10.10.3, public-ipv4: 203.0.113.3, boots: 10s, user-data: user-data/public-address.cloud-config.yaml }
steps:
  - { at: 3s, do: { put: { key: /before, value: "1", via: m1 } }, as: before }
  - { at: 8s, do: { put: { key: /after, value: "2", via: m1, timeout: 5s } }, as: after }
  - { at: 8s, do: { get: { key: /before, via: m1 } }, as: read }
expect:
  - { by: 3s, leader: m1 }
  - { at: 7s, response: before, status: 201 }
  - { by: 6s, journal: joined the cluster via peer, on: m2, source: etcd }
  - { by: 8s, journal: heartbeat time out, on: m1, source: etcd }
  - { at: 14s, response: after, failure: total-timeout }
  - { at: 14s, response: read, status: 200 }
  - { at: 29s, leader: m1, members: [m1, m2], on: m1 }
  - { at: 29s, store: { /before: null }, on: m2 }
  - { by: 29s, journal: timeout awaiting response headers, on: m3, source: etcd }
  - { by: 29s, exit: 1, on: m3 }
  - { at: 29s, diagnosis: unreachable-peer-address, on: m2 }
  - { never: { diagnosis: unreachable-peer-address, on: m1 } }
  - { never: { diagnosis: unreachable-peer-address, on: m3 } }
  - { always: { event: { kind: cluster.id-learned, machine: m2 }, count: 0 } }
story:
  - step: 1
    say: m1 gives out a public address, as it should. It starts the cluster, and clients can write.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m2 is in another region and gives out a private address.
    when: { kind: machine.powered-on, machine: m2 }
  - step: 3
    say: m2 reaches m1 and is let in. From now on the cluster has two members and needs both.
    when: { kind: http.requested, machine: m2, path: /join }
    clauses:
      - { text: is let in, when: { kind: cluster.join-accepted, machine: m2 } }
  - step: 4
    say: But m1 cannot reach m2's private address. So it cannot copy a write to m2, and the write has to wait.
    when: { kind: action.applied, does.id: after }
  - step: 5
    say: m3 has done everything right and is not let in either. Adding a member is a write, too.
    when: { kind: machine.powered-on, machine: m3 }
    clauses:
      - { text: not let in, when: { kind: discovery.failed, machine: m3 } }
remember: One member that cannot be reached stops a cluster of two.
ends: 30s
