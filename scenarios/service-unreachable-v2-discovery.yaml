title: Exponential backoff while the discovery service is down
description: Three new machines boot while the discovery service is down. When it recovers, nothing happens at first.
source: Flatcar cluster discovery, "Communicating with discovery.etcd.io"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
cluster: { size: 3, boot-at: [0s, 1s, 2s], user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 500ms, discovery: refusing }
  - { at: 40s, discovery: up }
expect:
  - { at: 35s, journal: '"reason":"cluster status check","backoff":"32s"', on: m1 }
  - { at: 35s, registry: [] }
  - { by: 80s, members: [m1, m2, m3], on: m1 }
  - { never: { event: { kind: process.exited, machine: m1 } } }
narration:
  - step: 1
    text: The discovery service refuses all connections. Each machine retries with exponential backoff, after 2, 4, 8, 16 and 32 seconds.
    when: { kind: machine.powered-on, machine: m1 }
    claims: [flatcar/needs-the-service]
  - step: 2
    text: The service recovers, but each machine is still waiting for its next retry.
    when: { kind: action.applied, action.kind: discovery, action.state: up }
  - step: 3
    text: One by one they register their peer addresses. Once all three have registered, they elect a leader.
    when: { kind: http.requested }
    collapse: true
    clauses:
      - { text: they elect a leader, when: { kind: raft.became-leader } }
takeaway: If the service refuses connections, v2 discovery retries with a growing delay, so the bootstrap can lag well behind its recovery.
duration: 90s
