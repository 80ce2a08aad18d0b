title: "A split-brain without a bug: the discovery service loses its data"
description: The discovery service remembers that a token has had its cluster. What happens if it forgets?
source: CoreOS cluster discovery, "Running Your Own Discovery Service"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
cluster: { size: 2, spares: 2, boot-at: [0s, 2s], user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 10s, crash: { machine: discovery, disk: wiped }, duration: 3s }
  - { at: 20s, boot: m3 }
  - { at: 30s, boot: m4 }
  - { at: 40s, put: { key: /owner, value: old, from: m1 }, as: old }
  - { at: 40s, put: { key: /owner, value: new, from: m3 }, as: new }
  - { at: 45s, get: { key: /owner, from: m2 }, as: read-old }
  - { at: 45s, get: { key: /owner, from: m4 }, as: read-new }
expect:
  - { at: 9s, leader: m1, followers: [m2], registry: [m1, m2], discovery-state: started }
  - { at: 19s, leader: m1, registry: [] }
  - { at: 19s, holds: one-cluster-per-token }
  - { by: 25s, violated: one-bootstrap-per-token }
  - { by: 25s, violated: one-cluster-per-token }
  - { at: 39s, members: [m1, m2], on: m1 }
  - { at: 39s, members: [m3, m4], on: m4 }
  - { at: 50s, response: read-old, status: 200, body: { contains: old } }
  - { at: 50s, response: read-new, status: 200, body: { contains: new } }
  - { at: 50s, leaders: [m1, m3], healthy: false }
narration:
  - step: 1
    text: m1 creates the _state key and bootstraps a cluster, which m2 joins.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    show: [registry, clusters]
  - step: 2
    text: The discovery service loses its disk, and restarts empty. The cluster runs on, because its members do not need the service.
    when: { kind: action.applied, action.kind: crash }
    show: [registry, clusters]
    clauses:
      - { text: loses its disk, when: { kind: machine.crashed, machine: discovery } }
      - { text: restarts empty, when: { kind: machine.powered-on, machine: discovery } }
  - step: 3
    text: m3 boots with the same discovery URL, and registers its peer address.
    when: { kind: machine.powered-on, machine: m3 }
    show: [registry, clusters]
    clauses:
      - { text: registers its peer address, when: { kind: discovery.registered, machine: m3 } }
  - step: 4
    ask: m1 and m2 are running, and m3 can reach them. What will m3 do?
    choices:
      - text: Join them
        why: Only the discovery service could tell m3 their addresses, and it has lost them.
      - text: Exit
        why: A machine exits if the _state key exists and no peer responds, but the key is gone.
      - text: Bootstrap
        correct: true
        why: The machine that creates the _state key bootstraps, and the key is gone.
    text: m3 creates the _state key again, so it bootstraps a second cluster. This is a split-brain.
    when: { kind: http.requested, machine: m3, path: { contains: _state } }
    show: [registry, clusters, { violation: one-cluster-per-token }]
    claims: [coreos/one-initial-leader]
    clauses:
      - { text: creates the _state key again, when: { kind: discovery.state-created, machine: m3 } }
      - { text: bootstraps a second cluster, when: { kind: raft.became-leader, machine: m3 } }
    what-ifs:
      - label: m1 restarts before m3 boots
        do: { at: 15s, reboot: m1 }
        text: m1 has its data, so it keeps its cluster. It also registers again and restores the _state key, so m3 joins.
        clauses:
          - { text: so m3 joins, when: { kind: cluster.join-accepted, machine: m3 } }
  - step: 5
    text: m4 finds m3's peer address, but not those of m1 and m2, and joins the second cluster.
    when: { kind: machine.powered-on, machine: m4 }
    show: [registry, clusters]
    clauses:
      - { text: joins the second cluster, when: { kind: raft.appended, machine: m4 } }
  - step: 6
    text: Two clients set /owner, one in each cluster. Both writes succeed, and /owner has two values.
    when: { kind: action.applied, action.id: old }
    show: [clusters, { value: /owner }]
    clauses:
      - { text: /owner has two values, when: { kind: client.responded, id: read-new } }
takeaway: Only the discovery service knows that a token has had its cluster. If the service loses data, stop using the tokens that it held.
duration: 50s
