title: One lost answer uses up a fresh token
why: A token is fresh, and no cluster was ever started with it. Still it refuses every machine. How can that be?
source: CoreOS cluster discovery, "Stale Tokens"; etcd issue 1006
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 1s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 5s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 0s, do: { lose-reply: { from: m1, method: PUT, path: "*/_state", nth: 1 } } }
expect:
  - { by: 5s, exit: 1, on: m1 }
  - { by: 5s, journal: Discovery found an initialized cluster but no reachable peers are registered, on: m1, source: etcd }
  - { by: 15s, exit: 1, on: m2 }
  - { at: 15s, diagnosis: token-state-without-cluster, on: m1 }
  - { at: 15s, state: started, registry: [m1, m2], leader: none }
  - { always: { event: { kind: cluster.created, machine: m1 }, count: 0 } }
  - { always: { event: { kind: cluster.created, machine: m2 }, count: 0 } }
story:
  - step: 1
    say: m1 is the first machine of a fresh token. The network will lose one answer to it.
    when: { kind: action.applied, does.kind: tamper-reply }
  - step: 2
    say: m1 asks for the mark. The service sets it, but its answer is lost on the way.
    when: { kind: http.requested, machine: m1, path: { contains: _state } }
  - step: 3
    say: m1 asks again. The mark is there now, and it does not say who set it. So m1 believes that another machine has started the cluster.
    when: { kind: http.requested, machine: m1, path: { contains: _state } }
  - step: 4
    say: But the list has no other address. m1 has no cluster to join and may not start one, so it ends.
    when: { kind: http.responded, machine: m1, body: { contains: nodes } }
    clauses:
      - { text: it ends, when: { kind: process.exited, machine: m1 } }
  - step: 5
    say: m2 finds only m1 on the list, and m1 runs no etcd. No machine can use this token any more.
    when: { kind: machine.powered-on, machine: m2 }
remember: One lost answer can use up a fresh token. Ask for a new one, it costs nothing.
ends: 15s
