title: One write on its way through the cluster
why: A client writes a value, and the answer says that it worked. What has happened in between?
source: etcd 0.4.9 as measured, on a cluster as of "New Clusters"
edition: "0.4"
seed: "5"
any-seed: false
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /colour, value: red, via: m1 } }, as: before }
  - { at: 20s, do: { put: { key: /colour, value: green, via: m2 } }, as: write }
  - { at: 20.04s, do: { get: { key: /colour, via: m3 } }, as: early }
  - { at: 21s, do: { get: { key: /colour, via: m3 } }, as: late }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { by: 21s, response: write, status: 200, body: green }
  - { by: 21s, response: early, status: 200, body: red }
  - { at: 22s, response: late, status: 200, body: green }
  - { at: 22s, store: { /colour: green }, on: m1 }
  - { at: 22s, store: { /colour: green }, on: m2 }
  - { at: 22s, store: { /colour: green }, on: m3 }
story:
  - step: 1
    say: m1 leads, m2 and m3 follow. All three store the colour red.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: A client writes green through m2. m2 sends the client on to the leader, m1.
    when: { kind: action.applied, does.id: write }
  - step: 3
    say: m1 puts the change into its log. It does not answer yet.
    when: { kind: raft.appended, machine: m1 }
  - step: 4
    say: With its next message m1 sends the change to the others. They put it into their logs, too.
    when: { kind: raft.appended, machine: m2 }
    clauses:
      - { text: They put it into their logs, when: { kind: raft.appended, machine: m3 } }
  - step: 5
    say: Now a majority has stored the change, so it counts. m1 carries it out and tells the client.
    when: { kind: store.changed, machine: m1, key: /colour }
    clauses:
      - { text: tells the client, when: { kind: client.responded, id: write } }
  - step: 6
    say: For a moment m3 still has the old value. A client that reads there gets red.
    when: { kind: action.applied, does.id: early }
    clauses:
      - { text: gets red, when: { kind: client.responded, id: early, body: { contains: red } } }
  - step: 7
    say: The next message of m1 says that the change counts. m2 and m3 carry it out, and all three have green.
    when: { kind: store.changed, machine: m2, key: /colour }
    clauses:
      - { text: m3 carry it out, when: { kind: store.changed, machine: m3, key: /colour } }
      - { text: green, when: { kind: client.responded, id: late, body: { contains: green } } }
remember: A write counts as soon as a majority has stored it.
ends: 25s
