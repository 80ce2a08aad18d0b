title: Two members, and one of them is lost
why: One machine can fail, so you take two. Is that safer?
source: etcd issues 5940 and 7906; etcd 0.4.9 as measured
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 8s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 5s, do: { put: { key: /colour, value: red, via: m1 } }, as: alone }
  - { at: 15s, do: { put: { key: /colour, value: green, via: m1 } }, as: both }
  - { at: 20s, do: { crash: m2 } }
  - { at: 25s, do: { put: { key: /colour, value: blue, via: m1, timeout: 20s } }, as: stuck }
  - { at: 27s, do: { get: { key: /colour, via: m1 } }, as: read }
  - { at: 35s, do: { boot: m2 } }
  - { at: 50s, do: { get: { key: /colour, via: m2 } }, as: healed }
expect:
  - { at: 6s, response: alone, status: 201 }
  - { at: 19s, leader: m1, followers: [m2] }
  - { at: 28s, response: read, status: 200, body: green }
  - { at: 34s, store: { /colour: green }, on: m1 }
  - { by: 45s, response: stuck, status: 200 }
  - { at: 51s, response: healed, status: 200, body: blue }
story:
  - step: 1
    say: m1 starts a cluster and is its only member. For a write it needs no other.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m2 joins. Now a majority is two of two, so each write needs both.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: m2 joins, when: { kind: cluster.join-accepted, machine: m2 } }
  - step: 3
    say: m2 loses its power.
    when: { kind: action.applied, does.kind: crash }
  - step: 4
    say: m1 runs and leads, but one of two is no majority. A client can still read, but its write has to wait.
    when: { kind: action.applied, does.id: stuck }
    clauses:
      - { text: A client can still read, when: { kind: client.responded, id: read } }
  - step: 5
    say: Only when m2 is back, the write succeeds. A third member would have saved the wait.
    when: { kind: machine.powered-on, machine: m2, boot: 2 }
    clauses:
      - { text: the write succeeds, when: { kind: client.responded, id: stuck, status: 200 } }
remember: Two members are worse than one. Lose either, and all writes stop.
ends: 55s
