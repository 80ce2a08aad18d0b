title: Three machines bootstrap a cluster through a discovery URL
description: etcd is a key-value store. It runs on several machines, the members of a cluster, which agree on their data with the Raft algorithm. First they must find each other and form the cluster (bootstrap).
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
    text: Three machines boot with the same cloud-config (settings file). It lists no members, only a discovery URL with a unique token, where a service stores their addresses.
    when: { kind: machine.powered-on, machine: m1 }
    claims: [coreos/sample-config]
  - step: 2
    text: m1 starts first. It registers its peer address, 10.10.10.1 (.1 for short), where the other members (its peers) can reach it.
    when: { kind: process.started, machine: m1, program: etcd }
    claims: [coreos/reads-before-registering]
    clauses:
      - { text: registers its peer address, when: { kind: discovery.registered, machine: m1 } }
  - step: 3
    text: Only one machine per token can create the _state key. m1 succeeds, so it bootstraps the cluster and becomes the leader, which orders all changes. Its period as leader is a term.
    when: { kind: http.requested, machine: m1, path: { contains: _state } }
    claims: [coreos/first-machine-leads, coreos/leader-is-recorded]
    clauses:
      - { text: m1 succeeds, when: { kind: discovery.state-created, machine: m1 } }
      - { text: it bootstraps the cluster, when: { kind: cluster.created, machine: m1 } }
      - { text: becomes the leader, when: { kind: raft.became-leader, machine: m1 } }
  - step: 4
    text: m2 registers its peer address too. The _state key already exists, so m2 must join. It reads the registered addresses and finds m1.
    when: { kind: machine.powered-on, machine: m2 }
    claims: [coreos/second-machine-connects]
    clauses:
      - { text: m2 registers its peer address, when: { kind: discovery.registered, machine: m2 } }
      - { text: The _state key already exists, when: { kind: discovery.state-found, machine: m2 } }
      - { text: finds m1, when: { kind: discovery.peers-listed, machine: m2 } }
  - step: 5
    text: m2 asks to join. m1 appends an entry to its log, the list of all changes. It is final (committed) once a majority of members (a quorum) has it, so far m1 alone. m2 becomes a follower and copies the log.
    when: { kind: http.requested, machine: m2, path: /join }
    replication: true
    claims: [coreos/second-machine-follows]
    clauses:
      - { text: appends an entry to its log, when: { kind: raft.appended, machine: m1, command: "etcd:join" } }
      - { text: m1 alone, when: { kind: member.added, machine: m1 } }
      - { text: m2 becomes a follower, when: { kind: raft.became-follower, machine: m2 } }
      - { text: copies the log, when: { kind: raft.appended, machine: m2 } }
  - step: 6
    ask: m3 will ask to join next. Can m1 commit that entry alone too?
    text: m3 joins too. The quorum is now two, so m1 copies the entry to m2 before it commits it. m3 learns the member list from the log. (Unlike the Raft paper, etcd counts a member only after the commit.)
    when: { kind: machine.powered-on, machine: m3 }
    replication: true
    claims: [coreos/member-list-from-peer]
    clauses:
      - { text: copies the entry to m2, when: { kind: raft.appended, machine: m2, command: "etcd:join" } }
      - { text: commits it, when: { kind: member.added, machine: m1 } }
      - { text: learns the member list from the log, when: { kind: member.added, machine: m3, peerUrl: "http://10.10.10.2:7001" } }
  - step: 7
    text: The cluster is bootstrapped, with one leader and two followers. A client on m2 writes a value through the leader, and a client on m3 reads it.
    when: { kind: action.applied, action.id: write }
    claims: [coreos/leader-and-two-followers]
takeaway: The discovery URL only introduces the peers. In etcd 0.4, the machine that creates _state leads, and the others join it.
duration: 20s
