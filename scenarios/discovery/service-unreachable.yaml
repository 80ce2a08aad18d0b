title: Only new machines need the discovery service
description: The discovery service is down. Can a member still reboot, and can a new machine join?
source: CoreOS cluster discovery, "Communicating with discovery.etcd.io"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
cluster: { size: 4, boot-at: [0s, 2s, 4s, 32s], user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, put: { key: /kept, value: "1", from: m1 }, as: before }
  - { at: 20s, discovery: silent }
  - { at: 25s, reboot: m3 }
  - { at: 30s, get: { key: /kept, from: m3 }, as: after }
  - { at: 40s, discovery: up }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { by: 29s, journal: "Discovery encountered an error: 501: All the given peers are not reachable", on: m3, source: etcd }
  - { at: 29s, followers: [m2, m3] }
  - { at: 29s, members: [m1, m2, m3], on: m3 }
  - { at: 31s, response: after, status: 200, body: { contains: '"value":"1"' } }
  - { always: { leaders: [m1] }, since: 5s }
  - { always: { event: { kind: process.exited, machine: m3, code: 1 }, count: 0 } }
  - { by: 38s, exit-code: 1, on: m4 }
  - { by: 38s, journal: "the new instance, must register itself to discovery service as required", on: m4, source: etcd }
  - { at: 39s, diagnosis: service-unreachable, on: m4 }
  - { never: { diagnosis: service-unreachable, on: m3 } }
  - { at: 39s, registry: [m1, m2, m3] }
  - { at: 50s, followers: [m2, m3, m4], registry: [m1, m2, m3, m4] }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster. Each has the member list on its own disk.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: The discovery service becomes unreachable. The cluster is unaffected.
    when: { kind: action.applied, action.kind: discovery }
  - step: 3
    text: m3 reboots. As on every start, it contacts the discovery service, and times out after 2.4 seconds.
    when: { kind: action.applied, action.kind: reboot }
    clauses:
      - { text: times out, when: { kind: http.failed, machine: m3, to: discovery } }
  - step: 4
    text: For an existing member that is only a warning. m3 contacts the peers in its own member list and rejoins.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: rejoins, when: { kind: cluster.join-accepted, machine: m3 } }
  - step: 5
    text: m4 is new and has no member list. After the same timeout, its etcd exits.
    when: { kind: machine.powered-on, machine: m4 }
    claims: [coreos/needs-the-service]
    clauses:
      - { text: its etcd exits, when: { kind: process.exited, machine: m4 } }
  - step: 6
    text: The service recovers. systemd restarts m4's etcd ten seconds after the exit, and it joins.
    when: { kind: action.applied, action.kind: discovery, action.state: up }
    clauses:
      - { text: it joins, when: { kind: cluster.join-accepted, machine: m4 } }
takeaway: An existing member has its peers' addresses on disk. A new machine needs the discovery service, and etcd 0.4 exits without it.
duration: 50s
