title: Running your own discovery service on three machines
description: The public discovery service may be unreachable from your network. You can run your own, but it should not depend on a single machine.
source: CoreOS cluster discovery, "Running Your Own Discovery Service"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: "http://10.10.10.202:4001/v2/keys/_etcd/registry/506f6c1bc729377252232a0121247119", ip: 10.10.10.200, members: 3 }
cluster: { size: 3, boot-at: [5s, 8s, 18s], user-data: user-data/own-discovery.cloud-config.yaml }
steps:
  - { at: 15s, host: { host: discovery, state: silent } }
expect:
  - { by: 8s, leader: m1 }
  - { by: 7s, event: { kind: http.responded, machine: m1, from: discovery-3, status: 307 } }
  - { by: 7s, event: { kind: discovery.state-created, machine: m1 } }
  - { by: 11s, leader: m1, followers: [m2] }
  - { at: 14s, registry: [m1, m2], discovery-state: started }
  - { by: 17s, event: { kind: raft.became-leader, machine: { matches: "discovery-[23]" } } }
  - { by: 23s, event: { kind: discovery.state-found, machine: m3 } }
  - { by: 23s, leader: m1, followers: [m2, m3] }
  - { at: 24s, members: [m1, m2, m3], on: m3 }
  - { always: { event: { kind: discovery.failed }, count: 0 } }
  - { always: { leaders: [m1] }, since: 7s }
  - { always: one-bootstrap-per-token }
narration:
  - step: 1
    text: Three machines run the discovery service. They are an ordinary etcd cluster that is already running.
    when: { kind: process.started, machine: discovery }
    collapse: true
  - step: 2
    text: m1 boots. Its discovery URL points to the third of them, a follower, which redirects m1 to the service's leader.
    when: { kind: machine.powered-on, machine: m1 }
    claims: [coreos/own-service]
    clauses:
      - { text: redirects m1, when: { kind: http.responded, machine: m1, status: 307 } }
  - step: 3
    text: That leader puts all requests in one order, so only one machine can create the _state key.
    when: { kind: http.requested, machine: m1, path: { contains: _state } }
  - step: 4
    text: m2 contacts the same follower and finds m1's peer address.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: finds m1's peer address, when: { kind: discovery.peers-listed, machine: m2 } }
  - step: 5
    text: The first machine of the service becomes unreachable. The other two are a majority (a quorum) and elect a new leader.
    when: { kind: action.applied, action.kind: host }
    clauses:
      - { text: elect a new leader, when: { kind: raft.became-leader, machine: { matches: "discovery-[23]" } } }
  - step: 6
    text: So m3 still finds the _state key and both peer addresses. With a single-machine service it would have to wait.
    when: { kind: machine.powered-on, machine: m3 }
    clauses:
      - { text: finds the _state key, when: { kind: discovery.state-found, machine: m3 } }
  - step: 7
    text: m3 joins. From now on, only further new machines need the discovery service.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: m3 joins, when: { kind: cluster.join-accepted, machine: m3 } }
takeaway: A discovery service is just an etcd cluster. With three members, it survives the loss of one.
duration: 25s
