title: The leader is cut off, and clients write on both sides
why: The network breaks, and clients write on both sides. Which write counts?
source: etcd 0.4.9 as measured; the reason behind "Stale Tokens"
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /colour, value: green, via: m1 } }, as: before }
  - { at: 20s, do: { partition: [[m1], [m2, m3]] } }
  - { at: 25s, do: { put: { key: /colour, value: red, via: m1, timeout: 40s } }, as: minority }
  - { at: 25s, do: { put: { key: /colour, value: blue, via: m2 } }, as: majority }
  - { at: 30s, do: { get: { key: /colour, via: m1 } }, as: old-side }
  - { at: 30s, do: { get: { key: /colour, via: m3 } }, as: new-side }
  - { at: 40s, do: heal }
  - { at: 50s, do: { get: { key: /colour, via: m1 } }, as: healed }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 19s, response: before, status: 201 }
  - { by: 24s, event: { kind: raft.became-leader, machine: { matches: "m2|m3" } } }
  - { at: 30s, response: majority, status: 200, body: blue }
  - { at: 31s, response: old-side, status: 200, body: green }
  - { at: 31s, response: new-side, status: 200, body: blue }
  - { at: 39s, store: { /colour: green }, on: m1 }
  - { by: 45s, response: minority, status: 500, body: command failed to be committed due to node failure }
  - { by: 45s, followers: [m1] }
  - { at: 55s, response: healed, status: 200, body: blue }
  - { at: 55s, store: { /colour: blue }, on: m1 }
  - { at: 55s, store: { /colour: blue }, on: m2 }
  - { at: 55s, store: { /colour: blue }, on: m3 }
story:
  - step: 1
    say: m1 leads, m2 and m3 follow. All three store the colour green.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: The network between m1 and the two others breaks. All three keep running.
    when: { kind: action.applied, does.kind: partition }
  - step: 3
    say: m2 and m3 hear nothing from their leader. They are two of three, a majority, so they may elect a new one.
    when: { kind: raft.became-candidate }
    clauses:
      - { text: elect a new one, when: { kind: raft.became-leader } }
  - step: 4
    say: One client writes blue through m2, another writes red through m1. Blue is stored on two machines and counts. Red has to wait.
    when: { kind: action.applied, does.id: minority }
    clauses:
      - { text: Blue is stored, when: { kind: client.responded, id: majority } }
  - step: 5
    say: A client that reads from m3 gets blue. A client that reads from m1 still gets green, and no warning.
    when: { kind: action.applied, does.id: old-side }
    clauses:
      - { text: m1 still gets green, when: { kind: client.responded, id: old-side, body: { contains: green } } }
  - step: 6
    say: The network works again. m1 learns that there is a newer leader, and follows it.
    when: { kind: action.applied, does.kind: heal }
    clauses:
      - { text: follows it, when: { kind: raft.became-follower, machine: m1 } }
  - step: 7
    say: m1 drops red, and the client that wrote it gets an error.
    when: { kind: client.responded, id: minority }
remember: Only what a majority has stored is kept.
ends: 60s
