title: A machine joins with a peer address that the leader cannot reach
description: One of three members is unreachable. For a long time the cluster looks healthy.
source: CoreOS cluster discovery, "Setting Peer Addresses Correctly"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, region: here, private-ipv4: 10.10.10.1, public-ipv4: 203.0.113.1, boot-at: 0s, user-data: user-data/public-address.cloud-config.yaml }
  - { name: m2, region: here, private-ipv4: 10.10.10.2, public-ipv4: 203.0.113.2, boot-at: 4s, user-data: user-data/public-address.cloud-config.yaml }
  - { name: m3, region: there, private-ipv4: 10.10.10.3, public-ipv4: 203.0.113.3, boot-at: 8s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, put: { key: /message, value: hello, from: m1 }, as: write }
  - { at: 16s, get: { key: /message, from: m3 }, as: empty }
  - { at: 20s, crash: m2 }
  - { at: 22s, put: { key: /message, value: again, from: m1, timeout: 5s }, as: stuck }
expect:
  - { by: 7s, leader: m1, followers: [m2] }
  - { by: 11s, journal: joined the cluster via peer, on: m3, source: etcd }
  - { by: 13s, journal: heartbeat time out, on: m1, source: etcd }
  - { at: 14s, leader: m1, members: [m1, m2, m3], on: m1 }
  - { at: 14s, members: [], on: m3 }
  - { at: 17s, response: write, status: 201 }
  - { at: 17s, response: empty, status: 404 }
  - { at: 28s, response: stuck, failure: total-timeout }
  - { at: 29s, diagnosis: unreachable-peer-address, on: m3 }
  - { never: { diagnosis: unreachable-peer-address, on: m1 } }
  - { never: { diagnosis: unreachable-peer-address, on: m2 } }
  - { always: { event: { kind: process.exited, program: etcd, code: 1 }, count: 0 } }
narration:
  - step: 1
    text: m1 and m2 form a cluster, with public peer addresses.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m3 is in another region and advertises a private peer address.
    when: { kind: machine.powered-on, machine: m3 }
  - step: 3
    text: m3's join request is accepted anyway, because nothing tests the address.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: is accepted, when: { kind: cluster.join-accepted, machine: m3 } }
  - step: 4
    text: But the leader cannot reach m3. m1 and m2 are a majority (a quorum), so writes are committed. A read from m3 finds no key.
    when: { kind: action.applied, action.id: write }
    claims: [coreos/private-address]
    clauses:
      - { text: finds no key, when: { kind: client.responded, id: empty, status: 404 } }
  - step: 5
    text: Then m2 loses power. With three healthy members, the cluster would tolerate that.
    when: { kind: action.applied, action.kind: crash }
  - step: 6
    text: Now the quorum needs m3, which is unreachable. The write gets no response.
    when: { kind: action.applied, action.id: stuck }
    clauses:
      - { text: gets no response, when: { kind: client.failed, id: stuck } }
takeaway: A member that the leader cannot reach can go unnoticed until it is needed for a quorum.
duration: 30s
