title: "Stale token in etcd 3.5: three different failures"
description: A cluster is gone, and new machines boot with its discovery URL (a stale token). Each fails in a different way.
source: Flatcar cluster discovery, "Stale tokens"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
cluster: { size: 3, spares: 1, boot-at: [0s, 1s, 2s], user-data: user-data/new-cluster.butane.yaml }
machines:
  - { name: m5, private-ipv4: 10.10.10.5, boot-at: never, user-data: user-data/fallback-exit.butane.yaml }
steps:
  - { at: 20s, stop: [m1, m2, m3] }
  - { at: 130s, wipe: m1 }
  - { at: 140s, boot: m1 }
  - { at: 142s, boot: m5 }
  - { at: 144s, boot: m4 }
  - { at: 180s, curl: { url: "http://10.10.10.4:2379/v2/keys/a", from: m4, timeout: 5s }, as: through-proxy }
  - { at: 188s, curl: { url: "https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3", from: m4 }, as: listing }
expect:
  - { by: 15s, members: [m1, m2, m3], on: m1 }
  - { at: 170s, journal: "member has been registered with discovery service", on: m1 }
  - { at: 170s, journal: "falling back to proxy", on: m4 }
  - { at: 170s, exit-code: 1, on: m5 }
  - { at: 186s, response: through-proxy, status: 503 }
  - { at: 189s, response: listing, status: 200, body: { contains: "http://10.10.10.3:2380" } }
  - { never: { response: listing, body: { contains: ttl } } }
  - { never: { event: { kind: cluster.bootstrapped } }, since: 20s }
  - { always: one-cluster-per-token }
  - { at: 170s, diagnosis: stale-token, on: m4 }
narration:
  - step: 1
    text: m1, m2 and m3 have bootstrapped a cluster through a discovery URL.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: All three are powered off, and the cluster is gone.
    when: { kind: action.applied, action.kind: stop }
  - step: 3
    text: m1 comes back with an empty disk and the stale token. Its peer address is already registered, so discovery fails.
    when: { kind: action.applied, action.kind: wipe }
    claims: [flatcar/journal-has-clues]
    clauses:
      - { text: discovery fails, when: { kind: discovery.failed, machine: m1 } }
  - step: 4
    text: m5 has a new peer address and --discovery-fallback=exit. The cluster is full, so its etcd exits.
    when: { kind: machine.powered-on, machine: m5 }
    clauses:
      - { text: its etcd exits, when: { kind: process.exited, machine: m5 } }
  - step: 5
    text: m4 also has a new peer address, but uses the default fallback and becomes a proxy. It forwards requests to members that are gone.
    when: { kind: machine.powered-on, machine: m4 }
    claims: [flatcar/stale-token]
    clauses:
      - { text: becomes a proxy, when: { kind: proxy.started, machine: m4 } }
  - step: 6
    text: A client of m4 gets HTTP 503. None of the three machines has bootstrapped a second cluster.
    when: { kind: action.applied, action.id: through-proxy }
    claims: [flatcar/no-second-cluster]
  - step: 7
    text: The discovery URL still lists the three old peer addresses, and always will.
    when: { kind: action.applied, action.id: listing }
    claims: [flatcar/readable-registry]
takeaway: With v2 discovery, a stale token whose registrations are intact does not bootstrap a new cluster. The symptom depends on the peer address and --discovery-fallback.
duration: 190s
