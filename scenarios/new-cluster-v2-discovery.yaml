title: Three Flatcar machines start a cluster together
why: In etcd 3.4 machines find each other in another way than in etcd 0.4. None of them is first any more.
source: Flatcar cluster discovery, "New clusters"
edition: "3.4"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 4s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 8s, user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 2500ms, do: { curl: { url: "http://10.10.10.1:2379/health", timeout: 1s } }, as: too-early }
  - { at: 20s, do: { put: { key: /message, value: hello, via: m1 } }, as: write }
  - { at: 21s, do: { get: { key: /message, via: m3 } }, as: read }
expect:
  - { at: 7s, registry: [m1, m2] }
  - { at: 7s, response: too-early, failure: total-timeout }
  - { by: 15s, members: [m1, m2, m3], on: m1 }
  - { at: 21s, response: write, status: 201 }
  - { at: 22s, response: read, status: 200 }
  - { at: 22s, store: { /message: hello }, on: m2 }
  - { always: discovery-size-respected }
  - { always: one-cluster-per-token }
story:
  - step: 1
    say: Three machines boot with the same configuration. It names the token, and the token knows that three members are wanted.
    when: { kind: machine.powered-on, machine: m1 }
  - step: 2
    say: m1 is up first. It reads how many members the token wants, and writes its own address on the list.
    when: { kind: process.started, machine: m1, program: etcd }
    clauses:
      - { text: writes its own address, when: { kind: discovery.registered, machine: m1 } }
  - step: 3
    say: By the documentation m1 would lead now. But etcd 3.4 waits. Three members are wanted, and one of three is no majority.
    when: { kind: action.applied, does.id: too-early }
  - step: 4
    say: m2 boots and writes its address on the list, too.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: writes its address, when: { kind: discovery.registered, machine: m2 } }
  - step: 5
    say: m2 waits, too. One address is still missing.
    when: { kind: discovery.peers-listed, machine: m2 }
  - step: 6
    say: m3 completes the list. All three make the same list of members from it, without asking each other.
    when: { kind: machine.powered-on, machine: m3 }
    clauses:
      - { text: make the same list, when: { kind: cluster.bootstrapped } }
  - step: 7
    say: Then they vote. Any of the three can win.
    when: { kind: raft.became-candidate }
    clauses:
      - { text: can win, when: { kind: raft.became-leader } }
remember: The token knows how many members there will be. The machines wait until the list is complete, and then vote.
ends: 25s
