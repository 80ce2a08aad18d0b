title: A partitioned member returns and disrupts a healthy leader
description: A network partition isolates one member for a while, then heals. Why does that interrupt the healthy majority?
source: etcd 3.4 as measured; the partition described in Flatcar cluster discovery, "Stale tokens"
etcd-version: "3.4"
seed: "2"
fixed-seed: true
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
steps:
  # m1 is already campaigning when m2 starts, so m1 becomes the leader with any seed.
  - at: 0s
    do:
      start:
        machine: m1
        env: &cluster
          ETCD_INITIAL_CLUSTER: m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380
          ETCD_ENABLE_V2: "true"
        args: &m1 [--name, m1, --listen-peer-urls, &p1 "http://10.10.10.1:2380", --initial-advertise-peer-urls, *p1, --listen-client-urls, &c1 "http://10.10.10.1:2379", --advertise-client-urls, *c1]
  - at: 4s
    do:
      start:
        machine: m2
        env: *cluster
        args: &m2 [--name, m2, --listen-peer-urls, &p2 "http://10.10.10.2:2380", --initial-advertise-peer-urls, *p2, --listen-client-urls, &c2 "http://10.10.10.2:2379", --advertise-client-urls, *c2]
  - at: 8s
    do:
      start:
        machine: m3
        env: *cluster
        args: &m3 [--name, m3, --listen-peer-urls, &p3 "http://10.10.10.3:2380", --initial-advertise-peer-urls, *p3, --listen-client-urls, &c3 "http://10.10.10.3:2379", --advertise-client-urls, *c3]
  - { at: 15s, do: { put: { key: /colour, value: green, from: m1 } }, as: before }
  - { at: 20s, do: { partition: [[m1], [m2, m3]] } }
  - { at: 20.1s, do: { put: { key: /shape, value: round, from: m2, timeout: 10s } }, as: in-the-gap }
  - { at: 30s, do: { put: { key: /colour, value: red, from: m1, timeout: 10s } }, as: minority }
  - { at: 30s, do: { put: { key: /colour, value: blue, from: m2, timeout: 10s } }, as: majority }
  - { at: 34s, do: { get: { key: /colour, from: m1 } }, as: old-side }
  - { at: 34s, do: { get: { key: /colour, from: m3 } }, as: new-side }
  - { at: 35s, do: { curl: { url: "http://10.10.10.1:2379/v2/members/leader", from: m1 } }, as: who-leads }
  - { at: 40s, do: heal }
  - { at: 55s, do: { get: { key: /colour, from: m1, quorum: true } }, as: healed }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 19s, members: [m1, m2, m3], on: m2 }
  - { at: 19s, response: before, status: 201 }
  - { by: 22s, on: m1, journal: stepped down to follower since quorum is not active }
  - { by: 29s, event: { kind: raft.became-leader, machine: { matches: "m2|m3" } } }
  - { at: 34s, response: majority, status: 200, body: { contains: blue } }
  - { at: 28s, response: in-the-gap, status: 500, body: { contains: "etcdserver: request timed out" } }
  - { at: 35s, response: old-side, status: 200, body: { contains: green } }
  - { at: 35s, response: new-side, status: 200, body: { contains: blue } }
  - { at: 36s, response: who-leads, status: 503, body: { contains: During election } }
  - { at: 38s, response: minority, status: 500, body: { contains: '"errorCode":300' } }
  - { at: 40s, store: { /colour: green }, on: m1 }
  - { by: 40s, event: { kind: raft.became-candidate, machine: m1, term: 9 } }
  - { always: { event: { kind: raft.became-leader, machine: m1 }, count: 0 }, from: 20s }
  - { at: 56s, response: healed, status: 200, body: { contains: blue } }
  - { at: 56s, store: { /colour: blue, /shape: null }, on: m1 }
  - { at: 56s, store: { /colour: blue, /shape: null }, on: m2 }
  - { at: 56s, store: { /colour: blue, /shape: null }, on: m3 }
  - { always: election-safety }
  - { always: committed-entries-durable }
narration:
  - step: 1
    text: m1 is the leader, and m2 and m3 are followers. All three store the colour green.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: A network partition separates m1 from the other two. A write that m2 forwards to m1 is lost.
    when: { kind: action.applied, action.kind: partition }
  - step: 3
    text: m1 no longer hears from a majority (the quorum). After a second it steps down.
    when: { kind: journal.line, machine: m1, text: { contains: stepped down to follower } }
  - step: 4
    text: m2 and m3 are a quorum. One of them is elected leader, and writes succeed again.
    when: { kind: raft.became-leader, machine: { matches: "m2|m3" } }
    clauses:
      - { text: writes succeed again, when: { kind: client.responded, id: majority, status: 200 } }
  - step: 5
    text: A read from m3 returns blue. A v2 API read from m1 returns the stale value, green. A default v3 read would time out there.
    when: { kind: action.applied, action.id: old-side }
  - step: 6
    text: m1 has no leader, so a write of red through m1 fails after seven seconds.
    when: { kind: client.responded, id: minority }
  - step: 7
    text: Meanwhile m1 has started one election after another, and each has increased its term. Now the partition heals.
    when: { kind: action.applied, action.kind: heal }
  - step: 8
    text: m1's higher term forces the healthy leader to step down, which --pre-vote would prevent. m1 cannot win, because its log is behind.
    when: { kind: raft.became-follower, machine: { matches: "m2|m3" } }
  - step: 9
    text: m2 or m3 wins the new election, and m1 catches up on the log entries it missed.
    when: { kind: raft.became-leader, machine: { matches: "m2|m3" } }
    clauses:
      - { text: m1 catches up, when: { kind: client.responded, id: healed, body: { contains: blue } } }
takeaway: Without --pre-vote, a member returning from a long partition can leave a healthy cluster leaderless for seconds.
duration: 57s
