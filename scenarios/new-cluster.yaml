title: Three machines find each other and become one cluster
why: Programs on many machines need one place that all of them trust, for settings and for locks. etcd is such a place, and it goes on when a machine dies. But first its own machines must find each other.
source: CoreOS cluster discovery, "New Clusters"
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
network: { latency: 0.2ms..1.5ms }
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - name: m1
    private-ipv4: 10.10.10.1
    machine-id: 0d79b4791be9688332cc05367366551e
    boots: 0s
    user-data: user-data/new-cluster.cloud-config.yaml
  - name: m2
    private-ipv4: 10.10.10.2
    machine-id: c72c63ffce6680737ea2b670456aaacd
    boots: 4s
    user-data: user-data/new-cluster.cloud-config.yaml
  - name: m3
    private-ipv4: 10.10.10.3
    machine-id: f7a93d1f0cd4d318c9ad0b624afb9cf9
    boots: 8s
    user-data: user-data/new-cluster.cloud-config.yaml
steps:
  - { at: 15s, do: { put: { key: /message, value: hello, via: m2 } }, as: write }
  - { at: 16s, do: { get: { key: /message, via: m3 } }, as: read }
expect:
  - { by: 3s, leader: m1, members: [m1] }
  - { by: 7s, leader: m1, followers: [m2] }
  - { by: 12s, leader: m1, followers: [m2, m3] }
  - { by: 12s, members: [m1, m2, m3], on: m3 }
  - { at: 14s, registry: [m1, m2, m3], state: started }
  - { by: 3s, journal: this machine is the initial leader, on: m1, source: etcd }
  - { by: 12s, journal: joined the cluster via peer, on: m3, source: etcd }
  - { never: { event: { kind: raft.became-candidate } } }
  - { at: 18s, response: write, status: 201 }
  - { at: 18s, response: read, status: 200, body: hello }
  - { always: election-safety }
  - { always: one-cluster-per-token }
story:
  - step: 1
    say: Three machines boot with the same configuration. It names a shared list on the web, the token. It does not say which machine leads.
    when: { kind: machine.powered-on, machine: m1 }
  - step: 2
    say: m1 is up first. It writes its own address on the list.
    when: { kind: process.started, machine: m1, program: etcd }
    clauses:
      - { text: writes its own address, when: { kind: discovery.registered, machine: m1 } }
  - step: 3
    say: Then it tries to set the mark _state, which works only once per token. m1 succeeds, so it starts the cluster and leads it. This is term 0. Each election begins a new term.
    when: { kind: http.requested, machine: m1, path: { contains: _state } }
    clauses:
      - { text: m1 succeeds, when: { kind: discovery.state-created, machine: m1 } }
      - { text: it starts the cluster, when: { kind: cluster.created, machine: m1 } }
      - { text: leads it, when: { kind: raft.became-leader, machine: m1 } }
  - step: 4
    say: m2 writes its address on the list, too. The mark is already set, so m2 must join. It reads the list and finds m1.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: m2 writes its address, when: { kind: discovery.registered, machine: m2 } }
      - { text: The mark is already set, when: { kind: discovery.state-found, machine: m2 } }
      - { text: finds m1, when: { kind: discovery.peers-listed, machine: m2 } }
  - step: 5
    say: m2 asks m1 to let it in. m1 agrees, and m2 follows. From now on it copies every change that the leader makes.
    when: { kind: http.requested, machine: m2, path: /join }
    clauses:
      - { text: m1 agrees, when: { kind: cluster.join-accepted, machine: m2 } }
      - { text: m2 follows, when: { kind: raft.became-follower, machine: m2 } }
  - step: 6
    say: m3 does the same. One member that answers is enough. If that is a follower, it names the leader, and m3 asks there.
    when: { kind: machine.powered-on, machine: m3 }
  - step: 7
    say: The cluster is complete, with one leader and two followers. What a client writes through m2 can be read from m3.
    when: { kind: cluster.join-accepted, machine: m3 }
remember: The list is needed only to meet. The machine that sets the mark leads, all others join.
ends: 20s
