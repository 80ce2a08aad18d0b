title: The whole cluster restarts after a power failure
description: A power failure stops all members at once. Is the data lost, and do you need a new discovery token?
source: CoreOS cluster discovery, "Stale Tokens"; etcd 0.4.9 as measured
etcd-version: "0.4"
# The order of the join requests after the reboot depends on the seed. The narration assumes this seed.
seed: "7"
fixed-seed: true
start: 2014-08-10T14:00:00Z
cluster: { size: 3, boot-at: [0s, 2s, 4s], user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, put: { key: /kept, value: "1", from: m1 }, as: before }
  - { at: 20s, crash: [m1, m2, m3] }
  - { at: 25s, boot: [m1, m2, m3] }
  - { at: 33s, put: { key: /kept, value: "2", from: m1, redirects: 3 }, as: after }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 24s, leader: none, registry: [m1, m2, m3], discovery-state: started }
  - { by: 28s, journal: Raft Internal Error, on: m1, source: etcd }
  - { by: 27s, journal: connection refused, on: m3, source: etcd }
  - { by: 32s, event: { kind: raft.became-leader, machine: m3 } }
  - { at: 32s, members: [m1, m2, m3], store: { /kept: "1" }, on: m1 }
  - { at: 32s, members: [m1, m2, m3], store: { /kept: "1" }, on: m2 }
  - { at: 32s, members: [m1, m2, m3], store: { /kept: "1" }, on: m3 }
  - { at: 34s, response: after, status: 200, body: { contains: '"value":"1"' } }
  - { always: { event: { kind: process.exited, program: etcd, code: 1 }, count: 0 } }
  - { always: { event: { kind: cluster.created }, count: 0 }, since: 20s }
  - { always: { event: { kind: discovery.failed }, count: 0 } }
  - { never: { diagnosis: stale-token } }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster and store the key /kept.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: All three machines lose power at once.
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: At the discovery URL this looks like a stale token, with every peer down. But the disks are intact, and the machines boot again.
    when: { kind: machine.powered-on, machine: m1, boot: 2 }
  - step: 4
    text: Each sends join requests to the others. They all fail, because there is no leader yet.
    when: { kind: http.failed }
  - step: 5
    text: A new machine would give up now. These three have the member list on disk, so they hold an election.
    when: { kind: raft.became-candidate }
  - step: 6
    text: One is elected leader, and the cluster resumes with its data intact.
    when: { kind: raft.became-leader }
takeaway: A cluster restarts from its members' data directories, if a quorum of them is intact. It needs no new discovery token.
duration: 35s
