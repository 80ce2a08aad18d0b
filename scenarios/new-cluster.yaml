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
    text: Three machines boot with the same settings file (cloud-config). It lists no members, only a discovery URL with a unique token.
    when: { kind: machine.powered-on, machine: m1 }
    claims: [coreos/sample-config]
    clauses:
      - { text: Three machines boot }
  - step: 2
    text: m1 starts first, and registers its peer address at that URL. The other members (its peers) can reach it at this address.
    when: { kind: process.started, machine: m1, program: etcd }
    claims: [coreos/reads-before-registering]
    clauses:
      - { text: registers its peer address, when: { kind: discovery.registered, machine: m1 } }
  - step: 3
    text: Only one machine per token can create the _state key, and m1 succeeds.
    when: { kind: http.requested, machine: m1, path: { contains: _state } }
    claims: [coreos/leader-is-recorded]
    clauses:
      - { text: m1 succeeds, when: { kind: discovery.state-created, machine: m1 } }
  - step: 3
    text: So m1 bootstraps the cluster and becomes its leader, the member that puts all changes in order.
    when: { kind: cluster.created, machine: m1 }
    claims: [coreos/first-machine-leads]
    clauses:
      - { text: bootstraps the cluster }
      - { text: becomes its leader, when: { kind: raft.became-leader, machine: m1 } }
  - step: 4
    text: m2 registers its peer address too.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: m2 registers its peer address, when: { kind: discovery.registered, machine: m2 } }
  - step: 4
    text: The _state key already exists, so m2 must join.
    when: { kind: http.requested, machine: m2, path: { contains: _state } }
    clauses:
      - { text: The _state key already exists, when: { kind: discovery.state-found, machine: m2 } }
  - step: 4
    text: m2 reads the registered addresses, and finds m1.
    when: { kind: http.requested, machine: m2, method: GET }
    claims: [coreos/second-machine-connects]
    clauses:
      - { text: finds m1, when: { kind: discovery.peers-listed, machine: m2 } }
  - step: 5
    text: m2 asks to join.
    when: { kind: http.requested, machine: m2, path: /join }
    replication: true
    clauses:
      - { text: m2 asks to join }
  - step: 5
    text: m1 adds m2 with an entry in its log, the list of all changes.
    when: { kind: raft.appended, machine: m1, command: "etcd:join" }
    replication: true
    clauses:
      - { text: adds m2, when: { kind: member.added, machine: m1 } }
  - step: 5
    text: An entry is final (committed) once a majority of the members has it. Before this entry, m1 alone was a majority, so m2 has joined.
    when: { kind: cluster.join-accepted, machine: m2 }
    replication: true
    clauses:
      - { text: m2 has joined }
  - step: 5
    text: m2 becomes a follower, and copies the log from the leader.
    when: { kind: raft.became-follower, machine: m2 }
    replication: true
    claims: [coreos/second-machine-follows]
    clauses:
      - { text: m2 becomes a follower }
      - { text: copies the log, when: { kind: raft.appended, machine: m2 } }
  - step: 6
    ask: m3 will ask to join next. Can m1 commit that entry alone too?
    choices:
      - text: "Yes"
        why: The cluster has two members now, and one of two is not a majority.
      - text: "No"
        correct: true
        why: The cluster has two members now, so a majority needs both.
    text: m3 asks to join, and m1 copies the entry to m2 first. A majority (a quorum) is now two.
    when: { kind: machine.powered-on, machine: m3 }
    replication: true
    clauses:
      - { text: copies the entry to m2, when: { kind: raft.appended, machine: m2, command: "etcd:join" } }
  - step: 6
    text: Both members have the entry, so m1 commits it, and m3 is a member.
    when: { kind: member.added, machine: m1 }
    replication: true
    clauses:
      - { text: m1 commits it }
  - step: 6
    text: m3 copies the log, and learns the member list from it.
    when: { kind: raft.appended, machine: m3 }
    replication: true
    claims: [coreos/member-list-from-peer]
    clauses:
      - { text: learns the member list, when: { kind: member.added, machine: m3, peerUrl: "http://10.10.10.2:7001" } }
  - step: 7
    text: The cluster has one leader and two followers. A client on m2 writes a value, and one on m3 reads it.
    when: { kind: action.applied, action.id: write }
    claims: [coreos/leader-and-two-followers]
    clauses:
      - { text: writes a value, when: { kind: client.responded, id: write } }
      - { text: reads it, when: { kind: client.responded, id: read } }
takeaway: The discovery URL only introduces the peers. In etcd 0.4, the machine that creates _state leads, and the others join it.
duration: 20s
