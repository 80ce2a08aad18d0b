title: "Split-brain: why etcd aborts discovery when no peer responds"
description: A new machine reaches no registered peer. Why not just bootstrap a new cluster?
source: CoreOS cluster discovery, "Stale Tokens"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
cluster: { size: 5, boot-at: [0s, 2s, 4s, 30s, 110s], user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 20s, partition: [[m1, m2, m3], [m4, m5]], as: split }
  - { at: 54s, bug: assume-dead-means-new }
  - { at: 120s, put: { key: /owner, value: old, from: m1 }, as: old }
  - { at: 120s, put: { key: /owner, value: new, from: m5, redirects: 1 }, as: new }
  - { at: 130s, heal: split }
  - { at: 140s, get: { key: /owner, from: m2 }, as: read-old }
  - { at: 140s, get: { key: /owner, from: m5 }, as: read-new }
expect:
  - { at: 29s, leader: m1, followers: [m2, m3] }
  - { by: 54s, exit-code: 1, on: m4 }
  - { always: { leaders: [m1] }, since: 10s, until: 60s }
  - { at: 60s, holds: one-cluster-per-token }
  - { by: 110s, leaders: [m1, m4] }
  - { by: 118s, members: [m4, m5], on: m5 }
  - { at: 118s, members: [m1, m2, m3], on: m1 }
  - { by: 110s, violated: one-cluster-per-token }
  - { by: 110s, violated: one-bootstrap-per-token }
  - { at: 125s, response: old, status: 201 }
  - { at: 125s, response: new, status: 201 }
  - { at: 145s, response: read-old, status: 200, body: { contains: old } }
  - { at: 145s, response: read-new, status: 200, body: { contains: new } }
  - { at: 149s, leaders: [m1, m4] }
  - { at: 150s, healthy: false }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster. Then a partition separates them from m4 and m5, which have not booted yet.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    show: [clusters]
  - step: 2
    text: m4 boots, and still reaches the same discovery URL. Its requests across the partition time out, exactly as if all members were down.
    when: { kind: machine.powered-on, machine: m4 }
    show: [registry, clusters, peers]
    clauses:
      - { text: still reaches the same discovery URL, when: { kind: discovery.registered, machine: m4 } }
      - { text: Its requests across the partition time out, when: { kind: http.failed, machine: m4 } }
    what-ifs:
      - label: The partition heals early
        do: { at: 50s, heal: split }
        text: m4 reaches a member and joins the cluster, and so does m5. The members were running all along.
        clauses:
          - { text: joins the cluster, when: { kind: cluster.join-accepted, machine: m4 } }
          - { text: so does m5, when: { kind: raft.became-follower, machine: m5 } }
  - step: 3
    text: etcd on m4 exits, which is correct, because the members are running.
    when: { kind: discovery.failed, machine: m4 }
    show: [clusters, exits]
    claims: [coreos/no-second-cluster]
    clauses:
      - { text: etcd on m4 exits, when: { kind: process.exited, machine: m4 } }
  - step: 4
    text: What if etcd assumed that unreachable peers are dead? Real etcd does not, so we inject that bug.
    when: { kind: action.applied, action.kind: bug }
    show: [clusters, bug]
    clauses:
      - { text: we inject that bug }
  - step: 5
    text: On its next start, m4 bootstraps a second cluster, and leads it. This is a split-brain.
    when: { kind: cluster.created, machine: m4 }
    show: [clusters, { violation: one-cluster-per-token }]
    clauses:
      - { text: bootstraps a second cluster }
      - { text: leads it, when: { kind: raft.became-leader, machine: m4 } }
  - step: 6
    text: m5 boots on the same side. It reaches only m4, and joins the second cluster.
    when: { kind: machine.powered-on, machine: m5 }
    show: [clusters]
    clauses:
      - { text: joins the second cluster, when: { kind: raft.appended, machine: m5 } }
  - step: 7
    ask: Two clients set /owner to different values, one in each cluster. How many of the writes succeed?
    choices:
      - text: None
        why: Each cluster has a leader and a majority of its own members.
      - text: One
        why: Neither cluster knows of the other, so nothing stops the second write.
      - text: Two
        correct: true
        why: Each cluster counts only its own members, so each has a quorum.
    text: One client sets /owner to "old" in the first cluster, and another to "new" in the second. Both writes succeed.
    when: { kind: action.applied, action.id: old }
    show: [clusters, requests]
    clauses:
      - { text: Both writes succeed, when: { kind: client.responded, id: new } }
  - step: 8
    ask: Which value will /owner have once the network is repaired?
    choices:
      - text: The larger cluster's
        why: The second cluster does not list the members of the first, so it is no minority.
      - text: Each cluster's own
        correct: true
        why: Neither cluster lists the members of the other, so they never compare their data.
      - text: The later write's
        why: Only a leader puts writes in order, and these had two different leaders.
    text: The partition heals, but the clusters stay separate. /owner has two values.
    when: { kind: action.applied, action.kind: heal }
    show: [clusters, { value: /owner }]
    clauses:
      - { text: /owner has two values, when: { kind: client.responded, id: read-new, body: { contains: new } } }
takeaway: Seen from m4, a network partition looks exactly like a dead cluster. Bootstrapping again risks a split-brain, which outlasts the partition.
duration: 150s
