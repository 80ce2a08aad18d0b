title: A whole cluster reboots, and its discovery service is gone
why: A year later the discovery service is gone. Can the cluster still reboot?
source: Flatcar cluster discovery, "Communicating with discovery.etcd.io"; etcd 3.4 as measured
edition: "3.4"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 1s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 2s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boots: 32s, user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 10s, do: { put: { key: /message, value: hello, via: m1 } }, as: before }
  - { at: 15s, do: { discovery: unknown-host } }
  - { at: 20s, do: { crash: [m1, m2, m3] } }
  - { at: 25s, do: { boot: [m1, m2, m3] } }
  - { at: 34s, do: { get: { key: /message, via: m2, quorum: true } }, as: after }
expect:
  - { at: 11s, response: before, status: 201 }
  - { at: 31s, journal: "discovery token ignored since a cluster has already been initialized", on: m1 }
  - { by: 31s, members: [m1, m2, m3], on: m1 }
  - { always: { event: { kind: http.requested, to: discovery }, count: 0 }, from: 16s }
  - { at: 41s, journal: "cluster status check: error connecting to https://discovery.etcd.io, retrying in 4s", on: m4 }
  - { at: 35s, response: after, status: 200, body: hello }
story:
  - step: 1
    say: m1, m2 and m3 have found each other by a token, and store the key /message.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: The discovery service disappears. No member notices, because none asks it any more.
    when: { kind: action.applied, does.kind: discovery }
  - step: 3
    say: All three lose their power at once.
    when: { kind: action.applied, does.kind: crash }
  - step: 4
    say: They boot with the same configuration, and the token is still in it. But each finds its cluster on its own disk, and ignores the token.
    when: { kind: machine.powered-on, machine: m1, boot: 2 }
    clauses:
      - { text: ignores the token, when: { kind: journal.line, text: { contains: discovery token ignored } } }
  - step: 5
    say: Two of them are enough to elect a leader.
    when: { kind: raft.became-candidate }
    clauses:
      - { text: elect a leader, when: { kind: raft.became-leader } }
  - step: 6
    say: m4 is new, and its disk is empty. It needs the service, and asks again after two, four, eight seconds.
    when: { kind: machine.powered-on, machine: m4 }
  - step: 7
    say: The three others do not need it. The key is still there.
    when: { kind: action.applied, does.id: after }
    clauses:
      - { text: The key is still there, when: { kind: client.responded, id: after, status: 200 } }
remember: A discovery service is for the first day of a cluster only.
ends: 42s
