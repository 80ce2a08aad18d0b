title: The leader reboots
why: All writes go through the leader. What becomes of them when the leader itself reboots?
source: CoreOS cluster discovery, "Existing Clusters"; etcd 0.4.9 as measured
edition: "0.4"
# Some times are those of its seed.
seed: "2"
any-seed: false
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /kept, value: "1", via: m1 } }, as: before }
  - { at: 20s, do: { reboot: m1 } }
  - { at: 20.6s, do: { put: { key: /meanwhile, value: "2", via: m2, redirects: 1 } }, as: meanwhile }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 20.1s, leaders: [] }
  - { by: 20.5s, leader: m3, followers: [m2] }
  - { by: 20.5s, event: { kind: raft.became-leader, machine: m3, term: 1 } }
  - { at: 20.9s, response: meanwhile, status: 201 }
  - { at: 24s, leader: m3, followers: [m1, m2], members: [m1, m2, m3], on: m1 }
  - { at: 24s, store: { /kept: "1", /meanwhile: "2" }, on: m1 }
  - { at: 24s, registry: [m1, m2, m3], state: started }
  - { always: { event: { kind: cluster.created }, count: 0 }, from: 5s }
  - { always: { leaders: [m3] }, from: 21s }
story:
  - step: 1
    say: m1 has started the cluster and leads it.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m1 reboots. The others hear nothing from their leader any more.
    when: { kind: action.applied, does.kind: reboot }
  - step: 3
    say: After 200 to 400 milliseconds of silence one of them asks for votes.
    when: { kind: raft.became-candidate }
  - step: 4
    say: m3 leads now, in term 1. The term is the number of an election, and the higher one wins.
    when: { kind: raft.became-leader, machine: m3 }
  - step: 5
    say: m1 is back. Its own mark is still set, so it joins like any other machine.
    when: { kind: process.started, machine: m1, program: etcd }
    clauses:
      - { text: Its own mark is still set, when: { kind: discovery.state-found, machine: m1 } }
  - step: 6
    say: The former leader follows. m3 sends it what it has missed.
    when: { kind: http.requested, machine: m1, path: /join }
    clauses:
      - { text: The former leader follows, when: { kind: raft.became-follower, machine: m1 } }
remember: When the leader is gone, the others elect a new one by themselves.
ends: 27s
