title: The second machine advertises an unreachable peer address
description: A single-member cluster is healthy. Then a second machine joins, and all writes block.
source: CoreOS cluster discovery, "Setting Peer Addresses Correctly"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, region: here, private-ipv4: 10.10.10.1, public-ipv4: 203.0.113.1, boot-at: 0s, user-data: user-data/public-address.cloud-config.yaml }
  - { name: m2, region: there, private-ipv4: 10.10.10.2, public-ipv4: 203.0.113.2, boot-at: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, region: here, private-ipv4: 10.10.10.3, public-ipv4: 203.0.113.3, boot-at: 10s, user-data: user-data/public-address.cloud-config.yaml }
steps:
  - { at: 3s, put: { key: /before, value: "1", from: m1 }, as: before }
  - { at: 8s, put: { key: /after, value: "2", from: m1, timeout: 5s }, as: after }
  - { at: 8s, get: { key: /before, from: m1 }, as: read }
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
  - { by: 29s, exit-code: 1, on: m3 }
  - { at: 29s, diagnosis: unreachable-peer-address, on: m2 }
  - { never: { diagnosis: unreachable-peer-address, on: m1 } }
  - { never: { diagnosis: unreachable-peer-address, on: m3 } }
  - { always: { event: { kind: cluster.id-learned, machine: m2 }, count: 0 } }
narration:
  - step: 1
    text: m1 correctly advertises a public peer address. It bootstraps the cluster, and writes succeed.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m2 is in another region and advertises a private peer address.
    when: { kind: machine.powered-on, machine: m2 }
  - step: 3
    text: m2 can reach m1, and joins. A majority (the quorum) is now two of two.
    when: { kind: http.requested, machine: m2, path: /join }
    clauses:
      - { text: joins, when: { kind: cluster.join-accepted, machine: m2 } }
  - step: 4
    text: But m1 cannot reach m2's peer address. It cannot replicate log entries to m2, so a write blocks.
    when: { kind: action.applied, action.id: after }
    claims: [coreos/private-address]
  - step: 5
    text: m3 is configured correctly, but cannot join. Adding a member is also a write and needs a quorum.
    when: { kind: machine.powered-on, machine: m3 }
    clauses:
      - { text: cannot join, when: { kind: discovery.failed, machine: m3 } }
takeaway: One unreachable peer address leaves a two-member cluster without a quorum.
duration: 30s
