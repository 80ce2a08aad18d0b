title: All machines lose their power at once, and come back
why: A power cut stops all members at once. Is the data lost, and do you need a new token?
source: CoreOS cluster discovery, "Stale Tokens"; etcd 0.4.9 as measured
edition: "0.4"
# Who asks whom first after the reboot is chance. This is the story of its seed.
seed: "7"
any-seed: false
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /kept, value: "1", via: m1 } }, as: before }
  - { at: 20s, do: { crash: [m1, m2, m3] } }
  - { at: 25s, do: { boot: [m1, m2, m3] } }
  - { at: 33s, do: { put: { key: /kept, value: "2", via: m1, redirects: 3 } }, as: after }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 24s, leader: none, registry: [m1, m2, m3], state: started }
  - { by: 28s, journal: Raft Internal Error, on: m1, source: etcd }
  - { by: 27s, journal: connection refused, on: m3, source: etcd }
  - { by: 32s, event: { kind: raft.became-leader, machine: m3 } }
  - { at: 32s, members: [m1, m2, m3], store: { /kept: "1" }, on: m1 }
  - { at: 32s, members: [m1, m2, m3], store: { /kept: "1" }, on: m2 }
  - { at: 32s, members: [m1, m2, m3], store: { /kept: "1" }, on: m3 }
  - { at: 34s, response: after, status: 200, body: '"value":"1"' }
  - { always: { event: { kind: process.exited, program: etcd, code: 1 }, count: 0 } }
  - { always: { event: { kind: cluster.created }, count: 0 }, from: 20s }
  - { always: { event: { kind: discovery.failed }, count: 0 } }
  - { never: { diagnosis: stale-token } }
story:
  - step: 1
    say: m1, m2 and m3 are a cluster and store the key /kept.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: The power fails everywhere at once.
    when: { kind: action.applied, does.kind: crash }
  - step: 3
    say: On the token's list this looks as if all members had died. But their disks are intact, and they boot again.
    when: { kind: machine.powered-on, machine: m1, boot: 2 }
  - step: 4
    say: Each calls the others. None can let it in, because there is no leader yet.
    when: { kind: http.failed }
  - step: 5
    say: A new machine would give up now. These three know each other from their disks, so they vote.
    when: { kind: raft.became-candidate }
  - step: 6
    say: One is elected, and the cluster goes on where it stopped.
    when: { kind: raft.became-leader }
remember: A cluster comes back from its disks. The token does not matter.
ends: 35s
