title: Three machines bootstrap a cluster through a discovery URL
description: etcd is a key-value store that runs on several machines, the members of a cluster. First they must find each other and form it (bootstrap).
source: CoreOS cluster discovery, "New Clusters"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
network: { latency: 0.2ms..1.5ms }
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - name: m1
    private-ipv4: 10.10.10.1
    machine-id: 0d79b4791be9688332cc05367366551e
    boot-at: 0s
    user-data: user-data/new-cluster.cloud-config.yaml
  - name: m2
    private-ipv4: 10.10.10.2
    machine-id: c72c63ffce6680737ea2b670456aaacd
    boot-at: 4s
    user-data: user-data/new-cluster.cloud-config.yaml
  - name: m3
    private-ipv4: 10.10.10.3
    machine-id: f7a93d1f0cd4d318c9ad0b624afb9cf9
    boot-at: 8s
    user-data: user-data/new-cluster.cloud-config.yaml
steps:
  - { at: 15s, put: { key: /message, value: hello, from: m2 }, as: write }
  - { at: 16s, get: { key: /message, from: m3 }, as: read }
expect:
  - { by: 3s, leader: m1, members: [m1] }
  - { by: 7s, leader: m1, followers: [m2] }
  - { by: 12s, leader: m1, followers: [m2, m3] }
  - { by: 12s, members: [m1, m2, m3], on: m3 }
  - { at: 14s, registry: [m1, m2, m3], discovery-state: started }
  - { by: 3s, journal: this machine is the initial leader, on: m1, source: etcd }
  - { by: 12s, journal: joined the cluster via peer, on: m3, source: etcd }
  - { never: { event: { kind: raft.became-candidate } } }
  - { at: 18s, response: write, status: 201 }
  - { at: 18s, response: read, status: 200, body: { contains: hello } }
  - { always: election-safety }
  - { always: one-cluster-per-token }
narration:
  - step: 1
    text: Three machines boot with the same settings file (cloud-config). It lists no members, only a discovery URL, whose ending (the token) names the cluster.
    when: { kind: machine.powered-on, machine: m1 }
    show: [{ config: ["discovery:", peer-addr] }]
    claims: [coreos/sample-config]
    clauses:
      - { text: the same settings file }
  - step: 2
    text: m1 starts first, and registers its peer address at that URL. Other members (its peers) will connect to that address.
    when: { kind: process.started, machine: m1, program: etcd }
    show: [registry]
    claims: [coreos/reads-before-registering]
    clauses:
      - { text: registers its peer address, when: { kind: discovery.registered, machine: m1 } }
  - step: 3
    text: No _state key exists yet, so m1 creates it, bootstraps the cluster and becomes its leader, which puts all changes in order.
    when: { kind: http.requested, machine: m1, path: { contains: _state } }
    show: [registry, members]
    claims: [coreos/leader-is-recorded, coreos/first-machine-leads]
    clauses:
      - { text: m1 creates it, when: { kind: discovery.state-created, machine: m1 } }
      - { text: bootstraps the cluster, when: { kind: cluster.created, machine: m1 } }
      - { text: becomes its leader, when: { kind: raft.became-leader, machine: m1 } }
    what-ifs:
      - label: m1 loses power before m2 boots
        do: { at: 3s, crash: m1 }
        text: m2 finds _state, so it may only join. It exits, because m1 does not answer, and no cluster runs.
        clauses:
          - { text: m2 finds _state, when: { kind: discovery.state-found, machine: m2 } }
          - { text: exits, when: { kind: process.exited, machine: m2, code: 1 } }
  - step: 4
    text: m2 registers too. _state already exists, so m2 must join. It reads the registered addresses, and finds m1.
    when: { kind: machine.powered-on, machine: m2 }
    show: [registry, members]
    claims: [coreos/second-machine-connects]
    clauses:
      - { text: m2 registers too, when: { kind: discovery.registered, machine: m2 } }
      - { text: _state already exists, when: { kind: discovery.state-found, machine: m2 } }
      - { text: finds m1, when: { kind: discovery.peers-listed, machine: m2 } }
  - step: 5
    text: m2 joins through m1, as a follower. The member list grows, and so does the majority (the quorum) that every change needs.
    when: { kind: http.requested, machine: m2, path: /join }
    show: [registry, peers, members]
    claims: [coreos/second-machine-follows]
    clauses:
      - { text: m2 joins through m1, when: { kind: cluster.join-accepted, machine: m2 } }
      - { text: as a follower, when: { kind: raft.became-follower, machine: m2 } }
      - { text: The member list grows, when: { kind: member.added, machine: m2, peerMachine: m1 } }
  - step: 6
    text: m3 registers, and reads the addresses of m1 and m2.
    when: { kind: machine.powered-on, machine: m3 }
    show: [registry, members]
    clauses:
      - { text: m3 registers, when: { kind: discovery.registered, machine: m3 } }
      - { text: reads the addresses, when: { kind: discovery.peers-listed, machine: m3 } }
  - step: 6
    ask: m3 picks an address at random. Can it join through the follower m2?
    choices:
      - text: "Yes"
        correct: true
        why: Only the leader adds members, but every follower knows who leads.
      - text: "No"
        why: Only the leader adds members, but a follower tells m3 which member that is.
    text: m3 tries one address. Either works, because a follower redirects it to the leader. m1 adds m3.
    when: { kind: http.requested, machine: m3, path: /join }
    show: [peers, members]
    clauses:
      - { text: m1 adds m3, when: { kind: cluster.join-accepted, machine: m3 } }
    what-ifs:
      - label: The discovery service fails before m3 boots
        do: { at: 7s, discovery: refusing }
        text: m3 cannot register, so it exits. m1 and m2 still accept a write, because members do not need the service.
        clauses:
          - { text: it exits, when: { kind: process.exited, machine: m3, code: 1 } }
          - { text: still accept a write, when: { kind: client.responded, id: write, status: 201 } }
  - step: 7
    text: m3 follows. The cluster is complete, with a leader and two followers.
    when: { kind: raft.became-follower, machine: m3 }
    show: [clusters]
    claims: [coreos/leader-and-two-followers]
    clauses:
      - { text: m3 follows }
  - step: 8
    text: Every machine had the same config, and etcd worked out its role. That config also suits the 30th machine of an auto-scaling group.
    when: { kind: cluster.id-learned, machine: m3 }
    show: [{ config: ["discovery:"] }]
    clauses:
      - { text: the same config }
  - step: 9
    text: m3 needed only one address. Raft, the algorithm by which the members agree, keeps the full member list, and sends it to m3.
    when: { kind: member.added, machine: m3 }
    show: [registry, last-join, members]
    claims: [coreos/member-list-from-peer]
    clauses:
      - { text: the full member list, when: { kind: member.added, machine: m3, peerMachine: m2 } }
takeaway: The discovery URL only introduces the peers. In etcd 0.4, the machine that creates _state leads, and the others join it.
duration: 20s
