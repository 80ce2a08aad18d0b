title: A fourth machine finds no place and ends
why: There is one machine too many, and it should not become a proxy.
source: Flatcar cluster discovery, "New clusters"
edition: "3.4"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/fallback-exit.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 1s, user-data: user-data/fallback-exit.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 2s, user-data: user-data/fallback-exit.butane.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boots: 20s, user-data: user-data/fallback-exit.butane.yaml }
expect:
  - { by: 15s, members: [m1, m2, m3], on: m1 }
  - { at: 25s, exit: 1, on: m4 }
  - { at: 25s, journal: "failed to join discovery cluster (discovery: cluster is full)", on: m4 }
  - { at: 25s, registry: [m1, m2, m3] }
  - { always: discovery-size-respected }
story:
  - step: 1
    say: This token is for three machines, and three have become the cluster.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: A fourth one boots, and its configuration says that it should end if there is no place.
    when: { kind: machine.powered-on, machine: m4 }
    clauses:
      - { text: it should end, when: { kind: process.exited, machine: m4 } }
remember: One machine too many ends where its configuration says "exit". systemd starts it again and again.
ends: 45s
