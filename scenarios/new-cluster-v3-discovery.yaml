title: Three machines bootstrap a cluster with v3 discovery
description: etcd 3.6 added v3 discovery, whose service is an ordinary etcd 3. A machine needs only a token and the address of that service.
source: etcd documentation, "Discovery service protocol"
etcd-version: "3.6"
seed: "1"
start: 2025-08-10T14:00:00Z
cluster: { size: 3, boot-at: [0s, 4s, 8s], user-data: user-data/v3-discovery.butane.yaml }
steps:
  - { at: 2.5s, etcdctl: { run: put message early, from: m1, timeout: 1s }, as: too-early }
  - { at: 15s, etcdctl: { run: put message hello, from: m1 }, as: write }
  - { at: 16s, etcdctl: { run: get message --print-value-only, from: m3 }, as: read }
expect:
  - { at: 7s, registry: [m1, m2] }
  - { at: 7s, response: too-early, exit-code: 1 }
  - { by: 15s, members: [m1, m2, m3], on: m1 }
  - { at: 17s, response: read, output: hello }
  - { always: discovery-size-respected }
  - { always: one-cluster-per-token }
narration:
  - step: 1
    text: The operator has stored the initial cluster size, 3, under a token. Three machines boot with that token.
    when: { kind: machine.powered-on, machine: m1 }
    show: [{ config: [--discovery] }]
    claims: [flatcar/own-service]
    clauses:
      - { text: that token }
  - step: 2
    text: m1 starts first. It reads the size, registers its peer address, and watches for more registrations.
    when: { kind: process.started, machine: m1, program: etcd }
    show: [registry]
    clauses:
      - { text: registers its peer address, when: { kind: discovery.registered, machine: m1 } }
  - step: 3
    ask: One machine is running. What does a client get for a write?
    choices:
      - text: OK
        why: m1 has no member list yet, so it has not even started Raft.
      - text: An error at once
        why: m1 has opened its port, but reads no request yet.
      - text: No response
        correct: true
        why: m1 starts Raft, and serves clients, only once it knows all three members.
    text: Until discovery has finished, m1 accepts a client's connection but does not respond, so the write times out.
    when: { kind: action.applied, action.id: too-early }
    show: [registry, requests]
    clauses:
      - { text: the write times out, when: { kind: etcdctl.exited, id: too-early, code: 1 } }
  - step: 4
    text: m2 registers too. Two of three is a majority (a quorum), but discovery needs all three registrations.
    when: { kind: machine.powered-on, machine: m2 }
    show: [registry]
    clauses:
      - { text: m2 registers too, when: { kind: discovery.registered, machine: m2 } }
    what-ifs:
      - label: m2 loses power while it waits
        do: { at: 7s, crash: m2 }
        text: The address of m2 stays registered, so m3 completes the list. m1 and m3 are a quorum, elect a leader and accept a write.
        clauses:
          - { text: elect a leader, when: { kind: raft.became-leader } }
          - { text: accept a write, when: { kind: etcdctl.exited, id: write, code: 0 } }
  - step: 5
    text: m3 registers last. Each machine takes the first three addresses in the registry as its member list.
    when: { kind: machine.powered-on, machine: m3 }
    show: [registry]
    clauses:
      - { text: m3 registers last, when: { kind: discovery.registered, machine: m3 } }
  - step: 6
    text: m1, like the others, starts Raft. They elect a leader, serve clients and never contact the discovery service again.
    when: { kind: cluster.bootstrapped, machine: m1 }
    show: [members]
    clauses:
      - { text: elect a leader, when: { kind: raft.became-leader } }
takeaway: With v3 discovery, the token stores the cluster size. The machines wait until that many have registered, then elect a leader.
duration: 20s
