title: A discovery service of one's own, on three machines
why: The public list may be out of reach. You can run your own, but it should not depend on a single machine.
source: CoreOS cluster discovery, "Running Your Own Discovery Service"
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: "http://10.10.10.202:4001/v2/keys/_etcd/registry/506f6c1bc729377252232a0121247119", ip: 10.10.10.200, members: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 5s, user-data: user-data/own-discovery.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 8s, user-data: user-data/own-discovery.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 18s, user-data: user-data/own-discovery.cloud-config.yaml }
steps:
  - { at: 15s, do: { host: { host: discovery, state: silent } } }
expect:
  - { by: 8s, leader: m1 }
  - { by: 7s, event: { kind: http.responded, machine: m1, from: discovery-3, status: 307 } }
  - { by: 7s, event: { kind: discovery.state-created, machine: m1 } }
  - { by: 11s, leader: m1, followers: [m2] }
  - { at: 14s, registry: [m1, m2], state: started }
  - { by: 17s, event: { kind: raft.became-leader, machine: { matches: "discovery-[23]" } } }
  - { by: 23s, event: { kind: discovery.state-found, machine: m3 } }
  - { by: 23s, leader: m1, followers: [m2, m3] }
  - { at: 24s, members: [m1, m2, m3], on: m3 }
  - { always: { event: { kind: discovery.failed }, count: 0 } }
  - { always: { leaders: [m1] }, from: 7s }
  - { always: one-bootstrap-per-token }
story:
  - step: 1
    say: Three machines keep the list. They are an ordinary etcd cluster, older than ours.
    when: { kind: process.started, machine: discovery }
    known: true
  - step: 2
    say: m1 boots. It asks the third of them, which is a follower and sends m1 on to the leader.
    when: { kind: machine.powered-on, machine: m1 }
    clauses:
      - { text: sends m1 on, when: { kind: http.responded, machine: m1, status: 307 } }
  - step: 3
    say: The leader handles one request after the other, so only one machine can set the mark.
    when: { kind: http.requested, machine: m1, path: { contains: _state } }
  - step: 4
    say: m2 asks the same follower, and finds m1.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: finds m1, when: { kind: discovery.peers-listed, machine: m2 } }
  - step: 5
    say: The first machine of the service falls silent. The two others are a majority and elect a new leader.
    when: { kind: action.applied, does.kind: host }
    clauses:
      - { text: elect a new leader, when: { kind: raft.became-leader, machine: { matches: "discovery-[23]" } } }
  - step: 6
    say: So m3 still finds the mark and both addresses. With a service on one machine it would have to wait.
    when: { kind: machine.powered-on, machine: m3 }
    clauses:
      - { text: finds the mark, when: { kind: discovery.state-found, machine: m3 } }
  - step: 7
    say: m3 joins. From now on the cluster does not need the service.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: m3 joins, when: { kind: cluster.join-accepted, machine: m3 } }
remember: A discovery service is an etcd cluster itself, so it survives the loss of a machine.
ends: 25s
