title: "Log replication: how a write is committed"
description: A client writes a value and gets a success response. What happens in between?
source: etcd 0.4.9 as measured, on the cluster from "New Clusters"
etcd-version: "0.4"
seed: "5"
fixed-seed: true
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boot-at: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /colour, value: red, from: m1 } }, as: before }
  - { at: 20s, do: { put: { key: /colour, value: green, from: m2 } }, as: write }
  - { at: 20.04s, do: { get: { key: /colour, from: m3 } }, as: early }
  - { at: 21s, do: { get: { key: /colour, from: m3 } }, as: late }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { by: 21s, response: write, status: 200, body: { contains: green } }
  - { by: 21s, response: early, status: 200, body: { contains: red } }
  - { at: 22s, response: late, status: 200, body: { contains: green } }
  - { at: 22s, store: { /colour: green }, on: m1 }
  - { at: 22s, store: { /colour: green }, on: m2 }
  - { at: 22s, store: { /colour: green }, on: m3 }
narration:
  - step: 1
    text: m1 is the leader, and m2 and m3 are followers. All three store the colour red.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: A client sends m2 a request to write green. m2 redirects the client to the leader, m1.
    when: { kind: action.applied, action.id: write }
  - step: 3
    text: m1 appends the write to its log as a new log entry. It does not respond yet.
    when: { kind: raft.appended, machine: m1 }
  - step: 4
    text: m1 sends the entry with its next heartbeat, the leader's periodic message to its followers. They append it to their logs.
    when: { kind: raft.appended, machine: m2 }
    clauses:
      - { text: They append it to their logs, when: { kind: raft.appended, machine: m3 } }
  - step: 5
    text: A majority (the quorum) has now stored the entry, so it is committed. m1 applies it to its key-value store and responds to the client.
    when: { kind: store.changed, machine: m1, key: /colour }
    clauses:
      - { text: responds to the client, when: { kind: client.responded, id: write } }
  - step: 6
    text: m3 has not applied the entry yet. A read from m3 returns red, a stale value.
    when: { kind: action.applied, action.id: early }
    clauses:
      - { text: returns red, when: { kind: client.responded, id: early, body: { contains: red } } }
  - step: 7
    text: The next heartbeat tells the followers that the entry is committed. m2 and m3 apply it, and all three store green.
    when: { kind: store.changed, machine: m2, key: /colour }
    clauses:
      - { text: m3 apply it, when: { kind: store.changed, machine: m3, key: /colour } }
      - { text: green, when: { kind: client.responded, id: late, body: { contains: green } } }
takeaway: A write is committed once the leader has replicated it to a quorum, a majority of the members.
duration: 25s
