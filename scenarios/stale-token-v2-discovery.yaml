title: A used token meets an old address and two new ones
why: The machines of a cluster are gone, and new ones boot with its token. Each of them says something else.
source: Flatcar cluster discovery, "Stale tokens"
edition: "3.4"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 1s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 2s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, user-data: user-data/new-cluster.butane.yaml }
  - { name: m5, private-ipv4: 10.10.10.5, user-data: user-data/fallback-exit.butane.yaml }
steps:
  - { at: 20s, do: { stop: [m1, m2, m3] } }
  - { at: 130s, do: { wipe: m1 } }
  - { at: 140s, do: { boot: m1 } }
  - { at: 142s, do: { boot: m5 } }
  - { at: 144s, do: { boot: m4 } }
  - { at: 180s, do: { curl: { url: "http://10.10.10.4:2379/v2/keys/a", via: m4, timeout: 5s } }, as: through-proxy }
expect:
  - { by: 15s, members: [m1, m2, m3], on: m1 }
  - { at: 170s, journal: "has previously registered with discovery service token", on: m1 }
  - { at: 170s, journal: "falling back to proxy", on: m4 }
  - { at: 170s, exit: 1, on: m5 }
  - { at: 186s, response: through-proxy, status: 503 }
  - { always: one-cluster-per-token }
  - { at: 170s, diagnosis: stale-token, on: m4 }
story:
  - step: 1
    say: m1, m2 and m3 are a cluster, made by its token.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: All three are switched off for good.
    when: { kind: action.applied, does.kind: stop }
  - step: 3
    say: m1 comes back with an empty disk and the old token. Its address is still on the list, so it is refused.
    when: { kind: action.applied, does.kind: wipe }
    clauses:
      - { text: it is refused, when: { kind: discovery.failed, machine: m1 } }
  - step: 4
    say: m5 has a new address. The list is full, and m5's configuration says that it should end then.
    when: { kind: machine.powered-on, machine: m5 }
    clauses:
      - { text: it should end then, when: { kind: process.exited, machine: m5 } }
  - step: 5
    say: m4 has a new address, too, but should become a proxy then. So it passes requests on to dead machines.
    when: { kind: machine.powered-on, machine: m4 }
    clauses:
      - { text: become a proxy, when: { kind: proxy.started, machine: m4 } }
  - step: 6
    say: A client of m4 gets an error (503). None of the three machines has started a second cluster.
    when: { kind: action.applied, does.id: through-proxy }
remember: A used token starts no second cluster. Each machine says so in its own way.
ends: 190s
