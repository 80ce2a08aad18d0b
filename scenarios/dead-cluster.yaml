title: Reusing the discovery URL of a dead cluster
description: A week after this cluster dies, its discovery URL will list no peer addresses, and look fresh. Can it be reused?
source: CoreOS cluster discovery, "Existing Clusters"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
cluster: { size: 3, boot-at: [0s, 7d3m, 7d3m30s], user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 60s, crash: m1 }
expect:
  - { by: 3s, leader: m1 }
  - { at: 7d2m, registry: [], discovery-state: started }
  - { by: 7d3m10s, exit-code: 1, on: m2 }
  - { by: 7d3m10s, journal: Discovery found an initialized cluster but no reachable peers are registered, on: m2, source: etcd }
  - { by: 7d3m10s, registry: [m2] }
  - { by: 7d3m40s, exit-code: 1, on: m3 }
  - { at: 7d3m40s, leader: none, discovery-state: started }
  - { at: 7d3m40s, diagnosis: dead-cluster, on: m2 }
  - { always: { event: { kind: cluster.created, machine: m2 }, count: 0 } }
  - { always: { event: { kind: cluster.created, machine: m3 }, count: 0 } }
narration:
  - step: 1
    text: m1 creates the _state key and bootstraps a cluster.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    show: [registry, clusters]
  - step: 2
    text: A minute later, m1 loses power for good.
    when: { kind: action.applied, action.kind: crash }
    show: [registry, ttls]
    clauses:
      - { text: m1 loses power, when: { kind: machine.crashed, machine: m1 } }
  - step: 3
    text: After its TTL of 7 days, m1's peer address expires. The discovery URL now lists no address.
    when: { kind: store.expired, machine: discovery }
    show: [registry, ttls]
    clauses:
      - { text: m1's peer address expires }
    what-ifs:
      - label: m1 boots after the week
        do: { at: 7d2m, boot: m1 }
        text: m1 has its data, and is a quorum by itself, so it leads again. It registers again, and the new machine m2 joins through that address.
        clauses:
          - { text: it leads again, when: { kind: raft.became-leader, machine: m1 } }
          - { text: m2 joins, when: { kind: cluster.join-accepted, machine: m2 } }
  - step: 4
    text: m2 boots with the old discovery URL, and registers its own peer address.
    when: { kind: machine.powered-on, machine: m2 }
    show: [registry]
    clauses:
      - { text: registers its own peer address, when: { kind: discovery.registered, machine: m2 } }
  - step: 5
    ask: No other peer is registered. What will m2 do?
    choices:
      - text: Exit
        correct: true
        why: The _state key forbids a bootstrap, and there is nobody to join.
      - text: Bootstrap
        why: The _state key still says that this token has had its cluster.
      - text: Wait
        why: etcd 0.4 reads the addresses once, and does not wait for more.
    text: The _state key still exists, but no other peer is registered. m2 can neither join nor bootstrap, so it exits.
    when: { kind: http.responded, machine: m2, status: 412 }
    show: [registry, exits]
    clauses:
      - { text: The _state key still exists }
      - { text: it exits, when: { kind: process.exited, machine: m2 } }
  - step: 6
    ask: m3 boots next, and m2's address is registered now. Can the two form a cluster?
    choices:
      - text: "Yes"
        why: Each may only join a cluster that runs, because neither has created _state.
      - text: "No"
        correct: true
        why: Neither has created _state, so each may only join, and no cluster runs.
    text: m3 finds m2's peer address, cannot join through it, and exits too. Each failed machine leaves an address that misleads the next.
    when: { kind: machine.powered-on, machine: m3 }
    show: [registry, peers]
    claims: [coreos/dead-cluster]
    clauses:
      - { text: and exits too, when: { kind: process.exited, machine: m3 } }
takeaway: In etcd 0.4, a discovery URL with no peer addresses left is not fresh. Its _state key remains, so generate a new URL.
duration: 7d3m40s
