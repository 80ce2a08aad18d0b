title: The discovery service hangs, then refuses connections
description: A new machine boots while the discovery service is down. What etcd does depends on how the service fails.
source: Flatcar cluster discovery, "Communicating with discovery.etcd.io"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
cluster: { size: 3, boot-at: [0s, 60s, 61s], user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 500ms, discovery: hanging }
  - { at: 10s, discovery: refusing }
  - { at: 50s, discovery: up }
expect:
  - { by: 8s, on: m1, exit-code: 1 }
  - { at: 8s, journal: "failed to join discovery cluster (context deadline exceeded)", on: m1 }
  - { at: 9s, diagnosis: service-unreachable, on: m1 }
  - { at: 49s, journal: '"reason":"cluster status check","backoff":"32s"', on: m1 }
  - { at: 49s, registry: [] }
  - { at: 75s, registry: [m2, m3] }
  - { by: 90s, members: [m1, m2, m3], on: m1 }
  - { never: { event: { kind: process.exited, machine: m1 } }, since: 10s }
  - { always: discovery-size-respected }
narration:
  - step: 1
    text: The discovery service accepts connections but never responds. m1's request times out after five seconds, and etcd exits.
    when: { kind: machine.powered-on, machine: m1 }
    claims: [flatcar/needs-the-service]
    clauses:
      - { text: etcd exits, when: { kind: process.exited, machine: m1 } }
  - step: 2
    text: Now the service refuses connections. systemd restarts etcd, which keeps running and retries with exponential backoff, after 2, 4, 8, 16 and 32 seconds.
    when: { kind: action.applied, action.kind: discovery, action.state: refusing }
  - step: 3
    text: The service recovers, but m1 is still waiting for its next retry.
    when: { kind: action.applied, action.kind: discovery, action.state: up }
  - step: 4
    text: m2 and m3 boot and register. They must wait for m1, which retries almost half a minute after the recovery.
    when: { kind: machine.powered-on, machine: m2 }
    collapse: true
    clauses:
      - { text: which retries, when: { kind: discovery.registered, machine: m1 } }
takeaway: If the service hangs, v2 discovery gives up after five seconds. If it refuses connections, the retries can lag well behind its recovery.
duration: 90s
