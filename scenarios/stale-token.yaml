title: "Stale token: new machines reuse an old discovery URL"
description: A cloud-config is copied from an old cluster, including its discovery URL. The old machines are gone. What does a new machine do with it?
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
  - step: 2
    text: All three lose power for good. Their peer addresses stay registered at the discovery URL.
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: m4 is meant to bootstrap a new cluster, but boots with the old cluster's discovery URL. This is a stale token. m4 registers, and tries to create the _state key.
    when: { kind: machine.powered-on, machine: m4 }
  - step: 4
    ask: The old machines are gone. Will m4 bootstrap a new cluster?
    text: The _state key already exists, so m4 must join the old cluster instead of bootstrapping.
    when: { kind: http.responded, machine: m4, status: 412 }
    clauses:
      - { text: already exists, when: { kind: http.responded, machine: m4, status: 412 } }
  - step: 5
    text: m4 tries the old peers, and none lets it join. It cannot tell whether a silent peer is down, or running but cut off by the network (a partition).
    when: { kind: http.failed, machine: m4 }
    claims: [coreos/no-second-cluster]
  - step: 6
    text: After three rounds of attempts, etcd aborts discovery and exits. If the peers were running, bootstrapping would create a second cluster (a split-brain).
    when: { kind: discovery.failed, machine: m4 }
    claims: [coreos/stale-token, coreos/journal-has-clues]
    clauses:
      - { text: exits, when: { kind: process.exited, machine: m4 } }
  - step: 7
    text: systemd, the machine's service manager, restarts etcd ten seconds after each exit, with the same result.
    when: { kind: process.started, machine: m4, program: etcd }
    clauses:
      - { text: the same result, when: { kind: discovery.failed, machine: m4 } }
takeaway: A machine cannot tell a dead cluster from a partition, so etcd 0.4 never bootstraps twice with one token. Use a fresh token for each cluster.
duration: 83s
