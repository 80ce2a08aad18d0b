title: Private peer addresses do not work across regions in etcd 3.5
description: A private address works only within its region. Like etcd 0.4, etcd 3.5 does not check that a peer address is reachable.
source: Flatcar cluster discovery, "Setting advertised client addresses correctly"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, region: here, private-ipv4: 10.10.10.1, public-ipv4: 203.0.113.1, boot-at: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, region: here, private-ipv4: 10.10.10.2, public-ipv4: 203.0.113.2, boot-at: 1s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, region: there, private-ipv4: 10.10.10.3, public-ipv4: 203.0.113.3, boot-at: 2s, user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 12s, put: { key: /message, value: hello, from: m1, api: v2 }, as: here }
  - { at: 12s, get: { key: /message, from: m3, api: v2 }, as: there }
  - { at: 20s, crash: m2 }
  - { at: 24s, put: { key: /message, value: again, from: m1, timeout: 8s, api: v2 }, as: stuck }
expect:
  - { by: 10s, registry: [m1, m2, m3] }
  - { at: 12s, members: [m1, m2, m3], on: m1 }
  - { at: 13s, response: here, status: 201 }
  - { at: 18s, response: there, failure: total-timeout }
  - { at: 33s, diagnosis: unreachable-peer-address, on: m3 }
  - { never: { event: { kind: raft.became-leader, machine: m3 } } }
  - { at: 33s, response: stuck, status: 500 }
narration:
  - step: 1
    text: m1 and m2 are in one region, and m3 is in another. All three register private peer addresses at the discovery URL.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: All three bootstrap with the same member list. Only now do they need to reach each other.
    when: { kind: cluster.bootstrapped }
  - step: 3
    text: m1 and m2 are a majority (a quorum) and elect a leader. The cluster looks healthy.
    when: { kind: raft.became-candidate }
    clauses:
      - { text: elect a leader, when: { kind: raft.became-leader } }
  - step: 4
    text: m3 cannot reach the other two. It has never had a leader, so it serves no clients.
    when: { kind: action.applied, action.id: there }
    claims: [flatcar/private-address]
    clauses:
      - { text: it serves no clients, when: { kind: client.failed, id: there } }
  - step: 5
    text: m2 loses power. With three healthy members, the cluster would tolerate that.
    when: { kind: action.applied, action.kind: crash }
  - step: 6
    text: m1 alone has no quorum, so the write fails after seven seconds.
    when: { kind: action.applied, action.id: stuck }
    clauses:
      - { text: fails, when: { kind: client.responded, id: stuck, status: 500 } }
takeaway: v2 discovery succeeds even if the members cannot reach each other. Check that every member has a leader.
duration: 34s
