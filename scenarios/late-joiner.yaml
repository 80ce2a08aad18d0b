title: A machine comes late, and one address on the list is dead
why: A cluster is running, and one more machine is added. Some of the old machines are dead. Whom must the new one ask?
source: CoreOS cluster discovery, "Existing Clusters"
edition: "0.4"
seed: "6"
any-seed: false
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 8s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boots: 30s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /before, value: "1", via: m1 } }, as: before }
  - { at: 20s, do: { crash: m3 } }
  - { at: 45s, do: { put: { key: /after, value: "2", via: m4 } }, as: after }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 29s, registry: [m1, m2, m3] }
  - { by: 44s, leader: m1, followers: [m2, m4] }
  - { by: 44s, members: [m1, m2, m3, m4], on: m4 }
  - { by: 44s, store: { /before: "1" }, on: m4 }
  - { at: 46s, registry: [m1, m2, m3, m4] }
  - { at: 50s, response: after, status: 201 }
  - { never: { event: { kind: raft.became-candidate } } }
  - { never: { diagnosis: stale-token } }
story:
  - step: 1
    say: m1, m2 and m3 are a cluster.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m3 loses its power. Its address stays on the list for up to a week.
    when: { kind: action.applied, does.kind: crash }
  - step: 3
    say: A fourth machine boots with the same configuration and writes its address on the list, too.
    when: { kind: machine.powered-on, machine: m4 }
  - step: 4
    say: m4 reads that a cluster exists, and calls the addresses in turn. The dead m3 costs it 1.35 seconds.
    when: { kind: http.requested, machine: m4, path: { contains: _state } }
    clauses:
      - { text: The dead m3 costs it, when: { kind: http.failed, machine: m4, to: m3 } }
  - step: 5
    say: One living member is enough. m4 joins and gets a copy of all data.
    when: { kind: http.requested, machine: m4, path: /join }
    clauses:
      - { text: m4 joins, when: { kind: cluster.join-accepted, machine: m4 } }
remember: A new machine needs one living member. Dead addresses only cost it time.
ends: 55s
