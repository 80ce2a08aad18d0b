title: How long a peer address stays registered
description: Machines fail without unregistering. How is a stale peer address ever removed from the discovery URL?
source: CoreOS cluster discovery, "Existing Clusters"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
cluster: { size: 3, boot-at: [0s, 2s, 4s], user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 1m, crash: m3 }
expect:
  - { at: 59s, leader: m1, followers: [m2, m3], registry: [m1, m2, m3] }
  - { at: 1h, members: [m1, m2], registry: [m1, m2, m3] }
  - { at: 7d, registry: [m1, m2, m3] }
  - { at: 7d1m, registry: [m1, m2], discovery-state: started }
  - { at: 7d1m, leader: m1, followers: [m2] }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster. Each registers its peer address with a TTL (time to live) of 7 days.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m3 loses power for good. Its peer address stays registered.
    when: { kind: action.applied, action.kind: crash }
    clauses:
      - { text: m3 loses power, when: { kind: machine.crashed, machine: m3 } }
  - step: 3
    text: After half an hour, the leader removes m3 from the member list. Only etcd 0.4 does that by itself.
    when: { kind: member.removed, machine: m1 }
    clauses:
      - { text: the leader removes m3 }
  - step: 4
    text: Every 21 hours, each running member registers again, which resets its TTL. m3 cannot, so its TTL runs down.
    when: { kind: discovery.heartbeat-sent, machine: m1 }
    clauses:
      - { text: each running member registers again, when: { kind: store.changed, machine: discovery } }
  - step: 5
    ask: The _state key is older than m3's address, and nobody refreshes it either. Will it expire too?
    choices:
      - text: "Yes"
        why: Only a key with a TTL expires, and _state has none.
      - text: "No"
        correct: true
        why: _state has no TTL. It must keep a second cluster from bootstrapping for ever.
    text: After seven days, the address of m3 expires. The _state key has no TTL, so it remains.
    when: { kind: store.expired, machine: discovery }
    claims: [coreos/ttl]
    clauses:
      - { text: the address of m3 expires }
takeaway: In etcd 0.4, a peer address expires 7 days after its last refresh, but _state never expires. The next lesson shows why that matters.
duration: 7d1m
