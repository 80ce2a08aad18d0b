title: A member comes back after a cut, and a healthy leader has to step down
why: A member was cut off for a while, and now the network works again. That should be good news for all.
source: etcd 3.4 as measured; the partition that "Stale tokens" of Flatcar cluster discovery speaks of
edition: "3.4"
seed: "2"
any-seed: false
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
steps:
  # m1 has been asking for votes for a while when m2 starts. So it leads, whatever the seed.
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
  - { at: 15s, do: { put: { key: /colour, value: green, via: m1 } }, as: before }
  - { at: 20s, do: { partition: [[m1], [m2, m3]] } }
  - { at: 20.1s, do: { put: { key: /shape, value: round, via: m2, timeout: 10s } }, as: in-the-gap }
  - { at: 30s, do: { put: { key: /colour, value: red, via: m1, timeout: 10s } }, as: minority }
  - { at: 30s, do: { put: { key: /colour, value: blue, via: m2, timeout: 10s } }, as: majority }
  - { at: 34s, do: { get: { key: /colour, via: m1 } }, as: old-side }
  - { at: 34s, do: { get: { key: /colour, via: m3 } }, as: new-side }
  - { at: 35s, do: { curl: { url: "http://10.10.10.1:2379/v2/members/leader", via: m1 } }, as: who-leads }
  - { at: 40s, do: heal }
  - { at: 55s, do: { get: { key: /colour, via: m1, quorum: true } }, as: healed }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 19s, members: [m1, m2, m3], on: m2 }
  - { at: 19s, response: before, status: 201 }
  - { by: 22s, on: m1, journal: stepped down to follower since quorum is not active }
  - { by: 29s, event: { kind: raft.became-leader, machine: { matches: "m2|m3" } } }
  - { at: 34s, response: majority, status: 200, body: blue }
  - { at: 28s, response: in-the-gap, status: 500, body: "etcdserver: request timed out" }
  - { at: 35s, response: old-side, status: 200, body: green }
  - { at: 35s, response: new-side, status: 200, body: blue }
  - { at: 36s, response: who-leads, status: 503, body: During election }
  - { at: 38s, response: minority, status: 500, body: '"errorCode":300' }
  - { at: 40s, store: { /colour: green }, on: m1 }
  - { by: 40s, event: { kind: raft.became-candidate, machine: m1, term: 9 } }
  - { always: { event: { kind: raft.became-leader, machine: m1 }, count: 0 }, from: 20s }
  - { at: 56s, response: healed, status: 200, body: blue }
  - { at: 56s, store: { /colour: blue, /shape: null }, on: m1 }
  - { at: 56s, store: { /colour: blue, /shape: null }, on: m2 }
  - { at: 56s, store: { /colour: blue, /shape: null }, on: m3 }
  - { always: election-safety }
  - { always: committed-entries-durable }
story:
  - step: 1
    say: m1 leads, m2 and m3 follow. All three store the colour green.
    when: { kind: process.started, machine: m1, program: etcd }
    known: true
  - step: 2
    say: The network between m1 and the two others breaks. A write that m2 still hands on to m1 is lost.
    when: { kind: action.applied, does.kind: partition }
  - step: 3
    say: m1 hears from no majority any more. After a second it gives up the lead by itself.
    when: { kind: journal.line, machine: m1, text: { contains: stepped down to follower } }
  - step: 4
    say: m2 and m3 are a majority. One of them is elected, and clients can write again.
    when: { kind: raft.became-leader, machine: { matches: "m2|m3" } }
    clauses:
      - { text: clients can write again, when: { kind: client.responded, id: majority, status: 200 } }
  - step: 5
    say: A client that reads from m3 gets blue. A client that reads from m1 still gets green.
    when: { kind: action.applied, does.id: old-side }
  - step: 6
    say: m1 knows no leader. So the client that writes red gets an error after seven seconds.
    when: { kind: client.responded, id: minority }
  - step: 7
    say: Meanwhile m1 has tried again and again to be elected. Each try has raised its term. Now the network works again.
    when: { kind: action.applied, does.kind: heal }
  - step: 8
    say: m1's high term makes the healthy leader step down. m1 itself cannot win, because it lacks the newest writes.
    when: { kind: raft.became-follower, machine: { matches: "m2|m3" } }
  - step: 9
    say: One of the two others is elected again, and m1 gets what it has missed.
    when: { kind: raft.became-leader, machine: { matches: "m2|m3" } }
    clauses:
      - { text: m1 gets what it has missed, when: { kind: client.responded, id: healed, body: { contains: blue } } }
remember: A member that comes back after a long cut can cost a healthy cluster its leader for some seconds.
ends: 57s
