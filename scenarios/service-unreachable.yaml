title: The first machine boots while the discovery service is unreachable
description: A machine boots for the first time while the discovery service is down. Does it recover without an operator?
source: CoreOS cluster discovery, "Communicating with discovery.etcd.io"
etcd-version: "0.4"
# Some timings depend on this seed.
seed: "1"
fixed-seed: true
start: 2014-08-10T14:00:00Z
cluster: { size: 2, boot-at: [0s, 25s], user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 0s, discovery: silent }
  - { at: 10s, discovery: refusing }
  - { at: 20s, discovery: up }
expect:
  - { by: 4s, exit-code: 1, on: m1 }
  - { by: 4s, journal: "501: All the given peers are not reachable", on: m1, source: etcd }
  - { by: 4s, journal: "the new instance, must register itself to discovery service as required", on: m1, source: etcd }
  - { at: 13s, event: { kind: process.started, machine: m1, program: etcd }, count: 1 }
  - { at: 14s, event: { kind: discovery.failed, machine: m1, reason: service-unreachable }, count: 2 }
  - { at: 19s, registry: [], discovery-state: none, leader: none }
  - { at: 19s, diagnosis: service-unreachable, on: m1 }
  - { by: 25s, leader: m1, members: [m1] }
  - { by: 30s, leader: m1, followers: [m2] }
  - { at: 34s, registry: [m1, m2], discovery-state: started, members: [m1, m2] }
  - { never: { diagnosis: service-unreachable, on: m2 } }
narration:
  - step: 1
    text: m1 boots with a fresh discovery token, but the discovery service does not respond.
    when: { kind: machine.powered-on, machine: m1 }
  - step: 2
    text: etcd tries twice, with a one-second timeout each time.
    when: { kind: process.started, machine: m1, program: etcd }
  - step: 3
    text: m1 is not in a cluster yet and cannot register, so its etcd exits. systemd restarts it ten seconds later.
    when: { kind: discovery.failed, machine: m1 }
    claims: [coreos/needs-the-service]
  - step: 4
    text: Now the service refuses connections. The next attempt fails faster, and etcd exits again.
    when: { kind: action.applied, action.kind: discovery, action.state: refusing }
  - step: 5
    text: The discovery service recovers. On its next attempt m1 bootstraps the cluster.
    when: { kind: action.applied, action.kind: discovery, action.state: up }
    clauses:
      - { text: m1 bootstraps the cluster, when: { kind: cluster.created, machine: m1 } }
  - step: 6
    text: m2 boots later and joins normally.
    when: { kind: machine.powered-on, machine: m2 }
takeaway: A new machine needs the discovery service. etcd 0.4 exits without it, and recovers only because systemd restarts it.
duration: 35s
