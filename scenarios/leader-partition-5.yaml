title: A partition leaves the leader of five members in the minority
description: A five-member cluster tolerates two failures. What do those two do if they are partitioned rather than down?
source: etcd 3.4 as measured; the partition described in Flatcar cluster discovery, "Stale tokens"
etcd-version: "3.4"
seed: "2"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
  - { name: m4, private-ipv4: 10.10.10.4, bare: true }
  - { name: m5, private-ipv4: 10.10.10.5, bare: true }
steps:
  # m1 is already campaigning when m2 starts, so m1 becomes the leader with any seed.
  - at: 0s
    do:
      start:
        machine: m1
        env: &cluster
          ETCD_INITIAL_CLUSTER: m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380,m5=http://10.10.10.5:2380
          ETCD_ENABLE_V2: "true"
        args: &m1 [--name, m1, --listen-peer-urls, &p1 "http://10.10.10.1:2380", --initial-advertise-peer-urls, *p1, --listen-client-urls, &c1 "http://10.10.10.1:2379", --advertise-client-urls, *c1]
  - at: 4s
    do:
      start:
        machine: m2
        env: *cluster
        args: &m2 [--name, m2, --listen-peer-urls, &p2 "http://10.10.10.2:2380", --initial-advertise-peer-urls, *p2, --listen-client-urls, &c2 "http://10.10.10.2:2379", --advertise-client-urls, *c2]
  - at: 4s
    do:
      start:
        machine: m3
        env: *cluster
        args: &m3 [--name, m3, --listen-peer-urls, &p3 "http://10.10.10.3:2380", --initial-advertise-peer-urls, *p3, --listen-client-urls, &c3 "http://10.10.10.3:2379", --advertise-client-urls, *c3]
  - at: 8s
    do:
      start:
        machine: m4
        env: *cluster
        args: &m4 [--name, m4, --listen-peer-urls, &p4 "http://10.10.10.4:2380", --initial-advertise-peer-urls, *p4, --listen-client-urls, &c4 "http://10.10.10.4:2379", --advertise-client-urls, *c4]
  - at: 8s
    do:
      start:
        machine: m5
        env: *cluster
        args: &m5 [--name, m5, --listen-peer-urls, &p5 "http://10.10.10.5:2380", --initial-advertise-peer-urls, *p5, --listen-client-urls, &c5 "http://10.10.10.5:2379", --advertise-client-urls, *c5]
  - { at: 15s, do: { put: { key: /colour, value: green, from: m1 } }, as: before }
  - { at: 20s, do: { partition: [[m1, m2], [m3, m4, m5]] } }
  - { at: 30s, do: { put: { key: /colour, value: red, from: m2, timeout: 10s } }, as: minority }
  - { at: 30s, do: { put: { key: /colour, value: blue, from: m3, timeout: 10s } }, as: majority }
  - { at: 34s, do: { get: { key: /colour, from: m2 } }, as: old-side }
  - { at: 34s, do: { get: { key: /colour, from: m2, quorum: true, timeout: 10s } }, as: old-side-quorum }
  - { at: 34s, do: { get: { key: /colour, from: m5 } }, as: new-side }
  - { at: 42s, do: heal }
  - { at: 60s, do: { get: { key: /colour, from: m2, quorum: true } }, as: healed }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3, m4, m5] }
  - { at: 19s, response: before, status: 201 }
  - { by: 29s, event: { kind: raft.became-leader, machine: { matches: "m3|m4|m5" } } }
  - { by: 23s, on: m1, journal: stepped down to follower since quorum is not active }
  - { at: 34s, response: majority, status: 200, body: { contains: blue } }
  - { at: 35s, response: old-side, status: 200, body: { contains: green } }
  - { at: 35s, response: new-side, status: 200, body: { contains: blue } }
  - { at: 38s, response: minority, status: 500, body: { contains: "etcdserver: request timed out" } }
  - { at: 42s, response: old-side-quorum, status: 500, body: { contains: '"errorCode":300' } }
  - { always: { event: { kind: raft.became-leader, machine: { matches: "m1|m2" } }, count: 0 }, from: 20s }
  - { always: { store: { /colour: green }, on: m2 }, from: 16s, until: 42s }
  - { at: 61s, response: healed, status: 200, body: { contains: blue } }
  - { at: 61s, store: { /colour: blue }, on: m1 }
  - { always: election-safety }
  - { always: committed-entries-durable }
narration:
  - step: 1
    text: m1 is the leader of five members. All of them store the colour green.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: A network partition separates two members from the other three. The leader, m1, is on the minority side.
    when: { kind: action.applied, action.kind: partition }
  - step: 3
    text: m1 has one follower left. Two of five is not a majority (a quorum), so m1 steps down.
    when: { kind: journal.line, machine: m1, text: { contains: stepped down to follower } }
  - step: 4
    text: m1 and m2 try to elect a leader, but they have only two of the three votes needed. Each election increases their term.
    when: { kind: raft.became-candidate, machine: { matches: "m1|m2" } }
  - step: 5
    text: The other three have a leader, and writes succeed there. A write through m2 blocks.
    when: { kind: action.applied, action.id: minority }
    clauses:
      - { text: writes succeed there, when: { kind: client.responded, id: majority, status: 200 } }
  - step: 6
    text: A v2 API read from m2 returns the stale value, green. A quorum read blocks, like the write.
    when: { kind: action.applied, action.id: old-side }
  - step: 7
    text: After seven seconds the write fails with HTTP 500, because m2 has no leader.
    when: { kind: client.responded, id: minority }
  - step: 8
    text: The partition heals. The minority's term is now far ahead.
    when: { kind: action.applied, action.kind: heal }
  - step: 9
    text: The higher term forces the majority's healthy leader to step down, which --pre-vote would prevent.
    when: { kind: raft.became-follower, machine: { matches: "m3|m4|m5" } }
  - step: 10
    text: One of the three wins the new election, because m1 and m2 lack the latest log entry.
    when: { kind: raft.became-leader, machine: { matches: "m3|m4|m5" } }
takeaway: Without --pre-vote, a member returning from a long partition can leave a healthy cluster leaderless for seconds.
duration: 62s
