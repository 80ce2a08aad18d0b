title: Five members are cut into two and three, and the leader is among the two
why: Five members can lose two. What do the two do when they are not dead, but cut off?
source: etcd 3.4 as measured; the partition that "Stale tokens" of Flatcar cluster discovery speaks of
edition: "3.4"
seed: "2"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
  - { name: m4, private-ipv4: 10.10.10.4, bare: true }
  - { name: m5, private-ipv4: 10.10.10.5, bare: true }
steps:
  # m1 has been asking for votes for a while when m2 starts. So it leads, whatever the seed.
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
  - { at: 15s, do: { put: { key: /colour, value: green, via: m1 } }, as: before }
  - { at: 20s, do: { partition: [[m1, m2], [m3, m4, m5]] } }
  - { at: 30s, do: { put: { key: /colour, value: red, via: m2, timeout: 10s } }, as: minority }
  - { at: 30s, do: { put: { key: /colour, value: blue, via: m3, timeout: 10s } }, as: majority }
  - { at: 34s, do: { get: { key: /colour, via: m2 } }, as: old-side }
  - { at: 34s, do: { get: { key: /colour, via: m2, quorum: true, timeout: 10s } }, as: old-side-quorum }
  - { at: 34s, do: { get: { key: /colour, via: m5 } }, as: new-side }
  - { at: 42s, do: heal }
  - { at: 60s, do: { get: { key: /colour, via: m2, quorum: true } }, as: healed }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3, m4, m5] }
  - { at: 19s, response: before, status: 201 }
  - { by: 29s, event: { kind: raft.became-leader, machine: { matches: "m3|m4|m5" } } }
  - { by: 23s, on: m1, journal: stepped down to follower since quorum is not active }
  - { at: 34s, response: majority, status: 200, body: blue }
  - { at: 35s, response: old-side, status: 200, body: green }
  - { at: 35s, response: new-side, status: 200, body: blue }
  - { at: 38s, response: minority, status: 500, body: "etcdserver: request timed out" }
  - { at: 42s, response: old-side-quorum, status: 500, body: '"errorCode":300' }
  - { always: { event: { kind: raft.became-leader, machine: { matches: "m1|m2" } }, count: 0 }, from: 20s }
  - { always: { store: { /colour: green }, on: m2 }, from: 16s, until: 42s }
  - { at: 61s, response: healed, status: 200, body: blue }
  - { at: 61s, store: { /colour: blue }, on: m1 }
  - { always: election-safety }
  - { always: committed-entries-durable }
story:
  - step: 1
    say: m1 leads five members. All of them store the colour green.
    when: { kind: process.started, machine: m1, program: etcd }
    known: true
  - step: 2
    say: The network breaks between two members and the three others. The leader, m1, is one of the two.
    when: { kind: action.applied, does.kind: partition }
  - step: 3
    say: m1 has one follower left. Two of five are no majority, so it gives up the lead.
    when: { kind: journal.line, machine: m1, text: { contains: stepped down to follower } }
  - step: 4
    say: m1 and m2 try to elect a leader. They need three votes of five and have two. Each try gets a new number, the term.
    when: { kind: raft.became-candidate, machine: { matches: "m1|m2" } }
  - step: 5
    say: The three others have a leader, and clients can write there. A write through m2 has to wait.
    when: { kind: action.applied, does.id: minority }
    clauses:
      - { text: clients can write there, when: { kind: client.responded, id: majority, status: 200 } }
  - step: 6
    say: A client that reads from m2 gets green, the old colour. A client that wants an answer by a majority has to wait, too.
    when: { kind: action.applied, does.id: old-side }
  - step: 7
    say: After seven seconds the write gets an error (500), because there is no leader.
    when: { kind: client.responded, id: minority }
  - step: 8
    say: The network works again. The term of the two is far ahead.
    when: { kind: action.applied, does.kind: heal }
  - step: 9
    say: Their high term makes the healthy leader of the three step down.
    when: { kind: raft.became-follower, machine: { matches: "m3|m4|m5" } }
  - step: 10
    say: One of the three is elected again, because the two lack the newest write.
    when: { kind: raft.became-leader, machine: { matches: "m3|m4|m5" } }
remember: A member that comes back after a long cut can cost a healthy cluster its leader for some seconds.
ends: 62s
