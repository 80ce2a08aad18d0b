title: "Stale token: new machines reuse an old discovery URL"
description: A new machine boots with the discovery URL of an old cluster, whose machines are gone. What does it do?
source: CoreOS cluster discovery, "Stale Tokens"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
cluster: { size: 4, boot-at: [0s, 2s, 4s, 30s], user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 20s, crash: [m1, m2, m3] }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { by: 54s, exit-code: 1, on: m4 }
  - { by: 83s, since: 60s, exit-code: 1, on: m4 }
  - { by: 54s, journal: i/o timeout, on: m4, source: etcd }
  - { by: 54s, journal: fail joining the cluster via given peers after 3 retries, on: m4, source: etcd }
  - { at: 83s, registry: [m1, m2, m3, m4], leader: none }
  - { at: 83s, diagnosis: stale-token, on: m4 }
  - { always: { event: { kind: cluster.created, machine: m4 }, count: 0 } }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    show: [registry, clusters]
  - step: 2
    text: All three lose power for good. Their peer addresses stay registered at the discovery URL.
    when: { kind: action.applied, action.kind: crash }
    show: [registry]
    clauses:
      - { text: All three lose power, when: { kind: machine.crashed, machine: m3 } }
  - step: 3
    text: m4 is meant to bootstrap a new cluster, but registers at the old cluster's discovery URL. This is a stale token.
    when: { kind: machine.powered-on, machine: m4 }
    show: [registry]
    clauses:
      - { text: registers, when: { kind: discovery.registered, machine: m4 } }
  - step: 4
    ask: The old machines are gone. What will m4 try to do?
    choices:
      - text: Join them
        correct: true
        why: m1 has created the _state key, and nobody deletes it when the machines die.
      - text: Bootstrap
        why: Only the machine that creates the _state key may bootstrap, and m1 has created it.
      - text: Delete their addresses
        why: A machine writes only its own address.
    text: The _state key already exists, so m4 must join the old cluster instead of bootstrapping.
    when: { kind: http.responded, machine: m4, status: 412 }
    show: [registry]
    clauses:
      - { text: The _state key already exists }
  - step: 5
    text: An old peer does not answer. m4 cannot tell whether it is down, or cut off by the network (a partition).
    when: { kind: http.failed, machine: m4 }
    show: [peers]
    claims: [coreos/no-second-cluster]
    clauses:
      - { text: An old peer does not answer }
  - step: 6
    text: After three rounds of attempts, etcd exits. If the peers were running, bootstrapping would create a second cluster (a split-brain).
    when: { kind: discovery.failed, machine: m4 }
    show: [peers, exits]
    claims: [coreos/stale-token, coreos/journal-has-clues]
    clauses:
      - { text: etcd exits, when: { kind: process.exited, machine: m4 } }
    what-ifs:
      - label: m1 boots before m4
        do: { at: 25s, boot: m1 }
        text: "m4 still cannot join: m1 is one of three, and a join needs a quorum."
        clauses:
          - { text: m4 still cannot join, when: { kind: discovery.failed, machine: m4 } }
      - label: m1 and m2 boot before m4
        do: { at: 22s, boot: [m1, m2] }
        text: Two of three are a quorum, so they elect a leader. m4 joins the old cluster, although it was meant to start a new one.
        clauses:
          - { text: they elect a leader, when: { kind: raft.became-leader } }
          - { text: m4 joins the old cluster, when: { kind: cluster.join-accepted, machine: m4 } }
  - step: 7
    text: systemd, the machine's service manager, restarts etcd ten seconds after each exit, with the same result.
    when: { kind: process.started, machine: m4, program: etcd }
    show: [exits]
    clauses:
      - { text: the same result, when: { kind: process.exited, machine: m4 } }
takeaway: A machine cannot tell a dead cluster from a partition, so etcd 0.4 never bootstraps while _state exists. Use a fresh token for each cluster.
duration: 83s
