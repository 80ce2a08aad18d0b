title: Three Flatcar machines bootstrap a cluster with v2 discovery
description: Flatcar Linux is the successor of CoreOS, on which etcd 0.4 ran. Its etcd 3.5 uses another protocol, called v2 discovery.
source: Flatcar cluster discovery, "New clusters"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
cluster: { size: 3, boot-at: [0s, 4s, 8s], user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 2500ms, curl: { url: "http://10.10.10.1:2379/health", timeout: 1s }, as: too-early }
  - { at: 20s, put: { key: /message, value: hello, from: m1, api: v2 }, as: write }
  - { at: 21s, get: { key: /message, from: m3, api: v2 }, as: read }
expect:
  - { at: 7s, registry: [m1, m2] }
  - { never: { event: { kind: raft.became-leader, machine: { matches: "^m" } } }, until: 8s }
  - { at: 7s, response: too-early, failure: total-timeout }
  - { by: 15s, members: [m1, m2, m3], on: m1 }
  - { at: 21s, response: write, status: 201 }
  - { at: 22s, response: read, status: 200 }
  - { at: 22s, store: { /message: hello }, on: m2 }
  - { always: discovery-size-respected }
  - { always: one-cluster-per-token }
narration:
  - step: 1
    text: Three machines boot with the same config. It contains a discovery URL, which stores the initial cluster size, 3.
    when: { kind: machine.powered-on, machine: m1 }
    show: [{ config: [--discovery] }]
    claims: [flatcar/sample-config]
    clauses:
      - { text: the same config }
  - step: 2
    text: m1 starts first. It reads the cluster size and registers its peer address at the discovery URL.
    when: { kind: process.started, machine: m1, program: etcd }
    show: [registry]
    claims: [flatcar/reads-before-registering]
    clauses:
      - { text: registers its peer address, when: { kind: discovery.registered, machine: m1 } }
  - step: 3
    ask: m1 is the first to register. What does it do next?
    choices:
      - text: It leads
        why: The Flatcar documentation says so, but etcd 3.5 starts Raft only with the whole member list.
      - text: It waits
        correct: true
        why: etcd 3.5 starts Raft only with the whole member list, although the Flatcar documentation says otherwise.
      - text: It exits
        why: The size tells m1 that more machines will come.
    text: etcd 3.5 waits for more registrations, and a client's request to m1 times out.
    when: { kind: action.applied, action.id: too-early }
    show: [registry, requests]
    clauses:
      - { text: a client's request to m1 times out, when: { kind: client.failed, id: too-early } }
  - step: 4
    text: m2 boots and registers its peer address too.
    when: { kind: machine.powered-on, machine: m2 }
    show: [registry]
    clauses:
      - { text: registers its peer address, when: { kind: discovery.registered, machine: m2 } }
  - step: 5
    ask: Two of the three have registered, which is a quorum. Will they start the cluster?
    choices:
      - text: "Yes"
        why: All members must start with the same list, and the third address is still unknown.
      - text: "No"
        correct: true
        why: All members must start with the same list, so they need the third address.
    text: m2 also waits. A quorum is not enough, because each member needs the whole member list to start.
    when: { kind: discovery.peers-listed, machine: m2 }
    show: [registry]
    claims: [flatcar/second-machine-follows, flatcar/second-machine-connects, flatcar/first-machine-leads]
    clauses:
      - { text: m2 also waits, when: { kind: discovery.waiting, machine: m2 } }
    what-ifs:
      - label: m2 reboots while it waits
        do: { at: 7s, reboot: m2 }
        text: m2 has no data yet, so it registers again, is rejected as a duplicate and exits. m1 and m3 elect a leader without it.
        clauses:
          - { text: exits, when: { kind: process.exited, machine: m2, code: 1 } }
          - { text: elect a leader, when: { kind: raft.became-leader } }
  - step: 6
    text: m3 registers last. One machine after another takes the three registered addresses as its member list, and starts Raft.
    when: { kind: machine.powered-on, machine: m3 }
    show: [registry, members]
    claims: [flatcar/member-list-from-peer, flatcar/one-initial-leader]
    clauses:
      - { text: starts Raft, when: { kind: cluster.bootstrapped } }
  - step: 7
    text: Then they hold a Raft election. Any member can become the leader. The cluster now serves clients.
    when: { kind: raft.became-candidate }
    show: [votes]
    claims: [flatcar/leader-and-two-followers, flatcar/leader-is-recorded]
    clauses:
      - { text: can become the leader, when: { kind: raft.became-leader } }
takeaway: With v2 discovery, the discovery URL stores the cluster size. The machines wait until that many have registered, then elect a leader.
duration: 25s
