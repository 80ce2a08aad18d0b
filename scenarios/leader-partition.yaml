title: A network partition isolates the leader
description: The network splits in two (a partition), and clients write on both sides. Which write is committed?
source: etcd 0.4.9 as measured; the reason behind "Stale Tokens"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boot-at: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /colour, value: green, from: m1 } }, as: before }
  - { at: 20s, do: { partition: [[m1], [m2, m3]] } }
  - { at: 25s, do: { put: { key: /colour, value: red, from: m1, timeout: 40s } }, as: minority }
  - { at: 25s, do: { put: { key: /colour, value: blue, from: m2 } }, as: majority }
  - { at: 30s, do: { get: { key: /colour, from: m1 } }, as: old-side }
  - { at: 30s, do: { get: { key: /colour, from: m3 } }, as: new-side }
  - { at: 40s, do: heal }
  - { at: 50s, do: { get: { key: /colour, from: m1 } }, as: healed }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 19s, response: before, status: 201 }
  - { by: 24s, event: { kind: raft.became-leader, machine: { matches: "m2|m3" } } }
  - { at: 30s, response: majority, status: 200, body: { contains: blue } }
  - { at: 31s, response: old-side, status: 200, body: { contains: green } }
  - { at: 31s, response: new-side, status: 200, body: { contains: blue } }
  - { at: 39s, store: { /colour: green }, on: m1 }
  - { by: 45s, response: minority, status: 500, body: command failed to be committed due to node failure }
  - { by: 45s, followers: [m1] }
  - { at: 55s, response: healed, status: 200, body: { contains: blue } }
  - { at: 55s, store: { /colour: blue }, on: m1 }
  - { at: 55s, store: { /colour: blue }, on: m2 }
  - { at: 55s, store: { /colour: blue }, on: m3 }
narration:
  - step: 1
    text: m1 is the leader, and m2 and m3 are followers. All three store the colour green.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: A network partition separates m1 from the other two. All three keep running.
    when: { kind: action.applied, action.kind: partition }
  - step: 3
    text: m2 and m3 stop receiving heartbeats. They are a majority (a quorum), so they elect a new leader.
    when: { kind: raft.became-candidate }
    clauses:
      - { text: elect a new leader, when: { kind: raft.became-leader } }
  - step: 4
    text: One client writes blue through m2, and another writes red through m1. Blue is committed, because a quorum stores it. Red stays uncommitted.
    when: { kind: action.applied, action.id: minority }
    clauses:
      - { text: Blue is committed, when: { kind: client.responded, id: majority } }
  - step: 5
    text: A read from m3 returns blue. m1 still returns green, a stale read, with no warning.
    when: { kind: action.applied, action.id: old-side }
    clauses:
      - { text: m1 still returns green, when: { kind: client.responded, id: old-side, body: { contains: green } } }
  - step: 6
    text: The partition heals. m1 sees the new leader's higher term and becomes a follower.
    when: { kind: action.applied, action.kind: heal }
    clauses:
      - { text: becomes a follower, when: { kind: raft.became-follower, machine: m1 } }
  - step: 7
    text: m1 discards its uncommitted log entry for red, and that client gets an error.
    when: { kind: client.responded, id: minority }
takeaway: Committed entries survive a change of leader. Uncommitted entries may or may not.
duration: 60s
