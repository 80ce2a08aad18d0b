title: A peer address expires after its TTL of 7 days
description: Machines fail without unregistering. How is a stale peer address ever removed from the discovery URL?
source: CoreOS cluster discovery, "Existing Clusters"
etcd-version: "0.4"
seed: "1"
fixed-seed: true
start: 2014-08-10T14:00:00Z
cluster: { size: 2, boot-at: [0s, 5s], user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 0s, partition: [[m1], [m2]] }
  - { at: 65s, stop: m2 }
expect:
  - { by: 3s, leader: m1, members: [m1] }
  - { by: 64s, exit-code: 1, on: m2 }
  - { at: 1m30s, registry: [m1, m2], discovery-state: started }
  - { at: 7d1m4s, registry: [m1, m2] }
  - { by: 7d1m5s, since: 1m5s, registry: [m1], discovery-state: started }
  - { at: 7d1m30s, registry: [m1], discovery-state: started }
  - { at: 7d1m30s, leader: m1, members: [m1] }
  - { always: { event: { kind: cluster.join-accepted }, count: 0 } }
narration:
  - step: 1
    text: m1 bootstraps a cluster. A network partition keeps m2 out, so m1 remains its only member.
    when: { kind: machine.powered-on, machine: m1 }
  - step: 2
    text: m2 registers its peer address at the discovery URL, with a TTL (time to live) of 7 days.
    when: { kind: machine.powered-on, machine: m2 }
  - step: 3
    text: m2 cannot reach m1, so its etcd exits. systemd keeps restarting it, and each start registers again and resets the TTL.
    when: { kind: http.failed, machine: m2 }
  - step: 4
    text: After a minute m2 is powered off. Its peer address stays registered.
    when: { kind: action.applied, action.kind: stop }
  - step: 5
    text: While it is running, m1 refreshes the TTL of its own peer address every 21 hours.
    when: { kind: discovery.heartbeat-sent, machine: m1 }
  - step: 6
    text: Seven days after m2 last registered, its peer address expires. m1's address and the _state key remain.
    when: { kind: store.expired, machine: discovery }
    claims: [coreos/ttl]
takeaway: In etcd 0.4, a peer address expires 7 days after its last refresh. The _state key has no TTL and never expires.
duration: 7d2m
