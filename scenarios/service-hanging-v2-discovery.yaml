title: The discovery service accepts connections but never responds
description: etcd handles a discovery service that hangs differently from one that refuses connections.
source: Flatcar cluster discovery, "Communicating with discovery.etcd.io"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
cluster: { size: 3, boot-at: [0s, 10s, 21s], user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 500ms, discovery: hanging }
  - { at: 20s, discovery: up }
expect:
  - { by: 8s, on: m1, exit-code: 1 }
  - { at: 8s, journal: "failed to join discovery cluster (context deadline exceeded)", on: m1 }
  - { by: 19s, on: m2, exit-code: 1 }
  - { at: 19s, registry: [] }
  - { by: 38s, members: [m1, m2, m3], on: m1 }
  - { always: discovery-size-respected }
  - { at: 40s, diagnosis: service-unreachable, on: m1 }
narration:
  - step: 1
    text: The discovery service accepts every connection but never responds.
    when: { kind: machine.powered-on, machine: m1 }
  - step: 2
    text: The discovery request times out after five seconds, and etcd exits.
    when: { kind: http.requested, machine: m1 }
    claims: [flatcar/needs-the-service]
    clauses:
      - { text: exits, when: { kind: process.exited, machine: m1 } }
  - step: 3
    text: m2's etcd exits in the same way. systemd restarts both after ten seconds.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: exits in the same way, when: { kind: process.exited, machine: m2 } }
  - step: 4
    text: The discovery service recovers. m1 and m3 register.
    when: { kind: action.applied, action.kind: discovery, action.state: up }
    clauses:
      - { text: m3 register, when: { kind: discovery.registered, machine: m3 } }
  - step: 5
    text: The last machine registers once systemd has restarted its etcd, and the cluster bootstraps.
    when: { kind: process.started, machine: m2, program: etcd }
    collapse: true
    clauses:
      - { text: the cluster bootstraps, when: { kind: raft.became-leader } }
takeaway: If the service hangs, v2 discovery gives up after five seconds. etcd recovers only because systemd restarts it.
duration: 40s
