title: Two regions, and addresses that work in only one of them
why: A private address works only inside its region. etcd 3.4 does not check that either.
source: Flatcar cluster discovery, "Setting advertised client addresses correctly"
edition: "3.4"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, region: here, private-ipv4: 10.10.10.1, public-ipv4: 203.0.113.1, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, region: here, private-ipv4: 10.10.10.2, public-ipv4: 203.0.113.2, boots: 1s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, region: there, private-ipv4: 10.10.10.3, public-ipv4: 203.0.113.3, boots: 2s, user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 12s, do: { put: { key: /message, value: hello, via: m1 } }, as: here }
  - { at: 12s, do: { get: { key: /message, via: m3 } }, as: there }
  - { at: 20s, do: { crash: m2 } }
  - { at: 24s, do: { put: { key: /message, value: again, via: m1, timeout: 8s } }, as: stuck }
expect:
  - { by: 10s, registry: [m1, m2, m3] }
  - { at: 12s, members: [m1, m2, m3], on: m1 }
  - { at: 13s, response: here, status: 201 }
  - { at: 18s, response: there, failure: total-timeout }
  - { at: 33s, diagnosis: unreachable-peer-address, on: m3 }
  - { never: { event: { kind: raft.became-leader, machine: m3 } } }
  - { at: 33s, response: stuck, status: 500 }
story:
  - step: 1
    say: m1 and m2 are in one region, m3 is in another. All three give out private addresses, and the list takes them.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: The list is complete, so all three start with the same members. Only now must they reach each other.
    when: { kind: cluster.bootstrapped }
  - step: 3
    say: m1 and m2 are two of three and elect a leader. All seems well.
    when: { kind: raft.became-candidate }
    clauses:
      - { text: elect a leader, when: { kind: raft.became-leader } }
  - step: 4
    say: m3 cannot reach the two others. It has never seen a leader, so it answers no client.
    when: { kind: action.applied, does.id: there }
    clauses:
      - { text: it answers no client, when: { kind: client.failed, id: there } }
  - step: 5
    say: m2 loses its power. With a healthy third member that would do no harm.
    when: { kind: action.applied, does.kind: crash }
  - step: 6
    say: Now m1 is alone, and the write gets an error after seven seconds.
    when: { kind: action.applied, does.id: stuck }
    clauses:
      - { text: gets an error, when: { kind: client.responded, id: stuck, status: 500 } }
remember: A member that cannot be reached does no harm until you need its vote.
ends: 34s
