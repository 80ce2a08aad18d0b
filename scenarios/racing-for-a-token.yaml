title: Two machines start at the same moment, and only one may lead
why: Two machines may be first at the same moment. If both started a cluster, there would be two.
source: CoreOS cluster discovery, "Running Your Own Discovery Service"
edition: "0.4"
# Who of the two is first is chance. This is the story of its seed.
seed: "378"
any-seed: false
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
expect:
  - { by: 3s, leader: m2 }
  - { by: 3s, event: { kind: discovery.state-created, machine: m2 } }
  - { by: 3s, event: { kind: discovery.state-found, machine: m1 } }
  - { by: 3s, journal: connection refused, on: m1, source: etcd }
  - { by: 3s, journal: "at 0th time. Retrying in", on: m1, source: etcd }
  - { by: 8s, journal: joined the cluster via peer, on: m1, source: etcd }
  - { by: 8s, leader: m2, followers: [m1] }
  - { at: 9s, registry: [m1, m2], state: started, members: [m1, m2] }
  - { always: { event: { kind: cluster.created, machine: m1 }, count: 0 } }
  - { always: { event: { kind: process.exited, program: etcd }, count: 0 } }
  - { always: one-bootstrap-per-token }
  - { always: one-cluster-per-token }
  - { never: { diagnosis: token-state-without-cluster } }
story:
  - step: 1
    say: Two machines with the same configuration are switched on at the same moment.
    when: { kind: machine.powered-on, machine: m1 }
  - step: 2
    say: Each writes its own address on the list. Both can do that.
    when: { kind: http.requested, method: PUT, body: { contains: ttl } }
  - step: 3
    say: Only one request can set the mark. m2's is handled first, so m2 starts the cluster.
    when: { kind: http.requested, path: { contains: _state } }
    clauses:
      - { text: m2 starts the cluster, when: { kind: cluster.created, machine: m2 } }
  - step: 4
    say: m1 has lost the race. It reads the list and finds m2.
    when: { kind: http.responded, machine: m1, body: { contains: nodes } }
  - step: 5
    say: m1 calls too early. m2 does not accept calls yet.
    when: { kind: http.failed, machine: m1, failure: refused }
  - step: 6
    say: m1 waits some seconds, calls again, and is let in.
    when: { kind: http.requested, machine: m1, path: /join }
    clauses:
      - { text: is let in, when: { kind: cluster.join-accepted, machine: m1 } }
remember: Two machines may start at the same moment. Only one request can set the mark.
ends: 10s
