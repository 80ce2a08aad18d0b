title: New machines with a used token, and the old ones are gone
why: A configuration is copied from an old cluster, with its token. The old machines are gone. Why do the new ones not start a cluster?
source: CoreOS cluster discovery, "Stale Tokens"
edition: "0.4"
seed: "1"
any-seed: false
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boots: 30s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m5, private-ipv4: 10.10.10.5, boots: 32s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 20s, do: { crash: [m1, m2, m3] } }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { by: 50s, exit: 1, on: m4 }
  - { by: 50s, exit: 1, on: m5 }
  - { by: 50s, journal: i/o timeout, on: m4, source: etcd }
  - { by: 50s, journal: fail joining the cluster via given peers after 3 retries, on: m4, source: etcd }
  - { at: 50s, registry: [m1, m2, m3, m4, m5], leader: none }
  - { at: 50s, diagnosis: stale-token, on: m4 }
  - { at: 50s, diagnosis: stale-token, on: m5 }
  - { always: { event: { kind: cluster.created, machine: m4 }, count: 0 } }
  - { always: { event: { kind: cluster.created, machine: m5 }, count: 0 } }
story:
  - step: 1
    say: m1, m2 and m3 are a cluster.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: All three are switched off. Their addresses stay on the list.
    when: { kind: action.applied, does.kind: crash }
  - step: 3
    say: m4 boots with a copied discovery URL. It is meant for a new cluster, but the token belongs to the old one.
    when: { kind: machine.powered-on, machine: m4 }
  - step: 4
    say: The mark is already set. So m4 must join the old cluster and may not start its own.
    when: { kind: http.responded, machine: m4, status: 412 }
  - step: 5
    say: None of the old addresses answers. m4 cannot know whether the machines are dead or the network is cut.
    when: { kind: http.failed, machine: m4 }
  - step: 6
    say: m4 calls all addresses three times and ends. systemd starts it again every ten seconds, always with the same result.
    when: { kind: discovery.failed, machine: m4 }
    clauses:
      - { text: ends, when: { kind: process.exited, machine: m4 } }
remember: New machines with an old token look for the old cluster, and never start their own.
ends: 50s
