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
    show: [registry, ttls]
  - step: 2
    text: m3 loses power for good.
    when: { kind: action.applied, action.kind: crash }
    show: [registry, members]
    clauses:
      - { text: m3 loses power, when: { kind: machine.crashed, machine: m3 } }
  - step: 3
    ask: The leader will remove m3 from the member list. Will it delete m3's address from the registry?
    choices:
      - text: "Yes"
        why: A member writes only its own address in the registry.
      - text: "No"
        correct: true
        why: The member list is in the cluster, and the registry in another service. Nothing connects them.
    text: After half an hour, the leader removes m3 from the member list, as only etcd 0.4 does. Its address stays registered.
    when: { kind: member.removed, machine: m1 }
    show: [registry, members]
    clauses:
      - { text: removes m3 from the member list, when: { kind: member.removed, machine: m2 } }
  - step: 4
    text: Every 21 hours, each running member registers again, which resets its TTL. m3 cannot, so its TTL runs down.
    when: { kind: discovery.heartbeat-sent, machine: m1 }
    show: [registry, ttls]
    clauses:
      - { text: each running member registers again, when: { kind: discovery.heartbeat-sent, machine: m2 } }
      - { text: resets its TTL, when: { kind: store.changed, machine: discovery } }
    what-ifs:
      - label: m3 boots after ten minutes
        do: { at: 11m, boot: m3 }
        text: m3 is still a member, and follows again. It refreshes its address every 21 hours, so that does not expire.
        clauses:
          - { text: follows again, when: { kind: raft.became-follower, machine: m3 } }
          - { text: refreshes its address, when: { kind: http.responded, machine: m3, from: discovery } }
  - step: 5
    text: After seven days, the address of m3 expires. The _state key has no TTL, so it remains.
    when: { kind: store.expired, machine: discovery }
    show: [registry, ttls]
    claims: [coreos/ttl]
    clauses:
      - { text: the address of m3 expires }
takeaway: In etcd 0.4, a peer address expires 7 days after its last refresh, but _state never expires. The next lesson shows why that matters.
duration: 7d1m
