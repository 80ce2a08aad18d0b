title: A token whose list is empty cannot be used again
why: A cluster is gone, and its list is empty. It looks like a new token. Can it be used again?
source: CoreOS cluster discovery, "Existing Clusters"
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 7d3m, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 7d3m30s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 60s, do: { crash: m1 } }
expect:
  - { by: 3s, leader: m1 }
  - { at: 7d2m, registry: [], state: started }
  - { by: 7d3m10s, exit: 1, on: m2 }
  - { by: 7d3m10s, journal: Discovery found an initialized cluster but no reachable peers are registered, on: m2, source: etcd }
  - { by: 7d3m10s, registry: [m2] }
  - { by: 7d3m40s, exit: 1, on: m3 }
  - { at: 7d3m40s, leader: none, state: started }
  - { at: 7d3m40s, diagnosis: dead-cluster, on: m2 }
  - { always: { event: { kind: cluster.created, machine: m2 }, count: 0 } }
  - { always: { event: { kind: cluster.created, machine: m3 }, count: 0 } }
story:
  - step: 1
    say: m1 starts a cluster and sets the mark.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: A minute later m1 is gone for good.
    when: { kind: action.applied, does.kind: crash }
  - step: 3
    say: A week later m1's address leaves the list. The mark never ends.
    when: { kind: store.expired, machine: discovery }
  - step: 4
    say: m2 boots with the old token. First of all it writes its own address on the list.
    when: { kind: machine.powered-on, machine: m2 }
  - step: 5
    say: The mark says that a cluster was started, but the list has no other address. m2 can neither join nor start one, so it ends.
    when: { kind: http.responded, machine: m2, status: 412 }
    clauses:
      - { text: it ends, when: { kind: process.exited, machine: m2 } }
  - step: 6
    say: m3 finds m2's address, but no cluster behind it, and ends, too. Each failed machine leaves an address that misleads the next.
    when: { kind: machine.powered-on, machine: m3 }
    clauses:
      - { text: "and ends, too", when: { kind: process.exited, machine: m3 } }
remember: An empty list does not make a token new. The mark is still there.
ends: 7d3m40s
