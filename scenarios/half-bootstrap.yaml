title: A token for three machines, and only two of them boot
why: A token is made for three machines, and only two ever boot. Two of three would be a majority.
source: Flatcar cluster discovery, "New clusters"
edition: "3.4"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 3s, user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 30s, do: { kill: m2 } }
  - { at: 50s, do: { curl: { url: "http://10.10.10.1:2379/health", via: m1, timeout: 5s } }, as: health }
expect:
  - { at: 20s, registry: [m1, m2] }
  - { at: 20s, journal: "found 2 peer(s), waiting for 1 more", on: m1 }
  - { at: 45s, journal: "has previously registered with discovery service token", on: m2 }
  - { at: 58s, response: health, failure: total-timeout }
  - { never: { event: { kind: raft.became-candidate } } }
  - { at: 60s, diagnosis: incomplete-cluster, on: m1 }
  - { at: 60s, diagnosis: registered-before, on: m2 }
story:
  - step: 1
    say: The token wants three members, but only two machines boot. Both write their address on the list.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
    clauses:
      - { text: Both write their address, when: { kind: discovery.registered, machine: m2 } }
  - step: 2
    say: Both wait for the third. As long as the list is incomplete there is no cluster, and so no majority either.
    when: { kind: discovery.peers-listed, machine: m2 }
  - step: 3
    say: m2's etcd is killed and starts again. Its address is already on the list, so it is refused, now and at every start.
    when: { kind: action.applied, does.kind: kill }
    clauses:
      - { text: it is refused, when: { kind: discovery.failed, machine: m2 } }
  - step: 4
    say: m1 accepts connections and answers none. This is how an unfinished cluster looks from outside.
    when: { kind: action.applied, does.id: health }
    clauses:
      - { text: answers none, when: { kind: client.failed, id: health } }
remember: A token for three starts nothing with two.
ends: 60s
