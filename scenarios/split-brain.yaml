title: Why a machine must not start a cluster when it gets no answer
why: A new machine calls the old cluster and gets no answer. Why does it not simply start a new one?
source: CoreOS cluster discovery, "Stale Tokens"
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boots: 30s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m5, private-ipv4: 10.10.10.5, boots: 33s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 20s, do: { partition: [[m1, m2, m3], [m4, m5]] } }
  - { at: 59s, do: { stop: m5 } }
  - { at: 60s, do: { bug: assume-dead-means-new } }
  - { at: 110s, do: { boot: m5 } }
  - { at: 120s, do: { put: { key: /owner, value: old, via: m1 } }, as: old }
  - { at: 120s, do: { put: { key: /owner, value: new, via: m5, redirects: 1 } }, as: new }
  - { at: 130s, do: heal }
  - { at: 140s, do: { get: { key: /owner, via: m2 } }, as: read-old }
  - { at: 140s, do: { get: { key: /owner, via: m5 } }, as: read-new }
expect:
  - { at: 29s, leader: m1, followers: [m2, m3] }
  - { by: 59s, exit: 1, on: m4 }
  - { by: 59s, exit: 1, on: m5 }
  - { always: { leaders: [m1] }, from: 10s, until: 60s }
  - { at: 60s, kept: one-cluster-per-token }
  - { by: 110s, leaders: [m1, m4] }
  - { by: 118s, members: [m4, m5], on: m5 }
  - { at: 118s, members: [m1, m2, m3], on: m1 }
  - { by: 110s, violated: one-cluster-per-token }
  - { by: 110s, violated: one-bootstrap-per-token }
  - { at: 125s, response: old, status: 201 }
  - { at: 125s, response: new, status: 201 }
  - { at: 145s, response: read-old, status: 200, body: old }
  - { at: 145s, response: read-new, status: 200, body: new }
  - { at: 149s, leaders: [m1, m4] }
story:
  - step: 1
    say: m1, m2 and m3 are a healthy cluster.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m4 and m5 boot behind a broken network. To them it looks as if every old machine were dead.
    when: { kind: machine.powered-on, machine: m4 }
  - step: 3
    say: m4 gives up, and that is right. The old members are alive, m4 just cannot reach them.
    when: { kind: discovery.failed, machine: m4 }
  - step: 4
    say: Now we plant a bug. m4 takes silence for death.
    when: { kind: action.applied, does.kind: bug }
  - step: 5
    say: m4 starts a second cluster under the same token.
    when: { kind: cluster.created, machine: m4 }
  - step: 6
    say: m5 boots again, finds m4 alive and is let in. Each cluster has a leader and members now.
    when: { kind: machine.powered-on, machine: m5, boot: 2 }
    clauses:
      - { text: is let in, when: { kind: cluster.join-accepted, machine: m5 } }
  - step: 7
    say: One client writes "old" to /owner in the first cluster, another writes "new" in the second. Both are told that it worked.
    when: { kind: action.applied, does.id: old }
  - step: 8
    say: The network works again, but there are still two clusters, and /owner has two values.
    when: { kind: action.applied, does.kind: heal }
    clauses:
      - { text: /owner has two values, when: { kind: client.responded, id: read-new, body: { contains: new } } }
remember: Silence is not death. A machine that takes it for death makes two clusters out of one.
ends: 150s
