title: The third machine gives out an address that nobody can reach
why: One of three members cannot be reached. For a long time all seems well.
source: CoreOS cluster discovery, "Setting Peer Addresses Correctly"
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, region: here, private-ipv4: 10.10.10.1, public-ipv4: 203.0.113.1, boots: 0s, user-data: user-data/public-address.cloud-config.yaml }
  - { name: m2, region: here, private-ipv4: 10.10.10.2, public-ipv4: 203.0.113.2, boots: 4s, user-data: user-data/public-address.cloud-config.yaml }
  - { name: m3, region: there, private-ipv4: 10.10.10.3, public-ipv4: 203.0.113.3, boots: 8s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /message, value: hello, via: m1 } }, as: write }
  - { at: 16s, do: { get: { key: /message, via: m3 } }, as: empty }
  - { at: 20s, do: { crash: m2 } }
  - { at: 22s, do: { put: { key: /message, value: again, via: m1, timeout: 5s } }, as: stuck }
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
story:
  - step: 1
    say: m1 and m2 are a cluster, with public addresses.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m3 is in another region and gives out a private address.
    when: { kind: machine.powered-on, machine: m3 }
  - step: 3
    say: m3 is let in all the same. Its log says that it has joined.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: is let in, when: { kind: cluster.join-accepted, machine: m3 } }
  - step: 4
    say: But the leader cannot reach m3. m1 and m2 are two of three and can write. A client that reads from m3 finds nothing.
    when: { kind: action.applied, does.id: write }
    clauses:
      - { text: finds nothing, when: { kind: client.responded, id: empty, status: 404 } }
  - step: 5
    say: Then m2 loses its power. With a healthy third member that would do no harm.
    when: { kind: action.applied, does.kind: crash }
  - step: 6
    say: Now m3's vote is needed, and nobody can reach m3. The write gets no answer.
    when: { kind: action.applied, does.id: stuck }
    clauses:
      - { text: gets no answer, when: { kind: client.failed, id: stuck } }
remember: A member that cannot be reached does no harm until you need its vote.
ends: 30s
