title: A fourth machine becomes a proxy, until its first reboot
why: A cluster has all its members, and one more machine boots with the same configuration.
source: Flatcar cluster discovery, "New clusters"
edition: "3.4"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 1s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 2s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boots: 20s, user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 30s, do: { put: { key: /message, value: hello, via: m4 } }, as: through-proxy }
  - { at: 40s, do: { reboot: m4 } }
expect:
  - { by: 15s, members: [m1, m2, m3], on: m1 }
  - { at: 25s, registry: [m1, m2, m3] }
  - { at: 25s, journal: "falling back to proxy", on: m4 }
  - { at: 31s, response: through-proxy, status: 201 }
  - { at: 31s, store: { /message: hello }, on: m2 }
  - { at: 50s, journal: "invalid datadir. Both member and proxy directories exist.", on: m4 }
  - { always: discovery-size-respected }
  - { at: 60s, diagnosis: full-cluster, on: m4 }
story:
  - step: 1
    say: The token wants three members. m1, m2 and m3 have become the cluster.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: A fourth machine boots. It finds three other addresses on the list, so there is no place for it.
    when: { kind: machine.powered-on, machine: m4 }
    clauses:
      - { text: there is no place for it, when: { kind: discovery.failed, machine: m4 } }
  - step: 3
    say: It becomes a proxy. It has no data and no vote, and passes every request on to a member.
    when: { kind: proxy.started, machine: m4 }
    clauses:
      - { text: passes every request on, when: { kind: client.responded, id: through-proxy } }
  - step: 4
    say: After a reboot it does not start any more. Its try to join has left one directory, the proxy another, and etcd does not accept both.
    when: { kind: action.applied, does.kind: reboot }
    clauses:
      - { text: does not start any more, when: { kind: process.exited, machine: m4, code: 1 } }
remember: One machine too many becomes a proxy. It never takes a dead member's place.
ends: 60s
