title: A new machine joins an existing cluster with a member down
description: A machine is added to a running cluster in which one member is down. Which peers does it need to reach?
source: CoreOS cluster discovery, "Existing Clusters"
etcd-version: "0.4"
# m4 tries the registered peers in a random order. With this seed, it tries the dead m3 first.
seed: "6"
fixed-seed: true
start: 2014-08-10T14:00:00Z
cluster: { size: 4, boot-at: [0s, 4s, 8s, never], user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, put: { key: /before, value: "1", from: m1 }, as: before }
  - { at: 20s, crash: m3 }
  - { at: 30s, boot: m4 }
  - { at: 40s, curl: { url: "https://discovery.etcd.io/506f6c1bc729377252232a0121247119", from: m2 }, as: listing }
  - { at: 45s, put: { key: /after, value: "2", from: m4 }, as: after }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 41s, response: listing, status: 200, body: { matches: '"http://10.10.10.3:7001","expiration":"[^"]+","ttl":6047' } }
  - { at: 29s, registry: [m1, m2, m3] }
  - { by: 29s, since: 20s, event: { kind: link.dropping, to: m3, reason: host-down } }
  - { by: 44s, leader: m1, followers: [m2, m4] }
  - { by: 44s, members: [m1, m2, m3, m4], on: m4 }
  - { by: 44s, store: { /before: "1" }, on: m4 }
  - { at: 46s, registry: [m1, m2, m3, m4] }
  - { at: 50s, response: after, status: 201 }
  - { at: 55s, healthy: false } # m3 is still down.
  - { never: { event: { kind: raft.became-candidate } } }
  - { never: { diagnosis: stale-token } }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m3 loses power, but stays in the member list. The discovery URL lists its peer address until its TTL (time to live) of 7 days runs out.
    when: { kind: action.applied, action.kind: crash }
    claims: [coreos/healthy-member-list]
  - step: 3
    text: A fourth machine boots with the same cloud-config and registers its peer address.
    when: { kind: machine.powered-on, machine: m4 }
  - step: 4
    text: m4 sees that a cluster exists and tries the registered peers in turn. The attempt to reach m3 times out after 1.35 seconds.
    when: { kind: http.requested, machine: m4, path: { contains: _state } }
    claims: [coreos/stale-peers-are-harmless]
    clauses:
      - { text: The attempt to reach m3 times out, when: { kind: http.failed, machine: m4, to: m3 } }
  - step: 5
    text: One live member is enough to reach the cluster, and m1 and m2 are a majority (a quorum). m4 joins, and the leader replicates all data to it.
    when: { kind: http.requested, machine: m4, path: /join }
    claims: [coreos/join-by-discovery]
    clauses:
      - { text: m4 joins, when: { kind: cluster.join-accepted, machine: m4 } }
  - step: 6
    text: Opening the discovery URL shows all four peer addresses, including the stale one.
    when: { kind: action.applied, action.id: listing }
    claims: [coreos/readable-registry]
takeaway: In etcd 0.4, a new machine needs to reach only one live member of a cluster that has a quorum. Stale peer addresses only delay it.
duration: 55s
