title: "An auto-scaling group in etcd 3.5: three members and 27 proxies"
description: An auto-scaling group boots every machine with the same config. In etcd 3.5, the size stored at the discovery URL decides how many become members.
source: Flatcar cluster discovery, "New clusters"
etcd-version: "3.5"
# With other seeds, the proxy may try the dead m2 first and respond late.
seed: "1"
fixed-seed: true
start: 2022-08-10T14:00:00Z
discovery: { size: 3 }
cluster:
  size: 30
  boot-at: [0s, 1s, 2s, 3s, 4s, 5s, 6s, 7s, 8s, 9s, 10s, 11s, 12s, 13s, 14s, 15s, 16s, 17s, 18s, 19s, 20s, 21s, 22s, 23s, 24s, 25s, 26s, 27s, 28s, 29s]
  user-data: user-data/new-cluster.butane.yaml
steps:
  - { at: 45s, put: { key: /message, value: hello, from: m30, api: v2 }, as: last }
  - { at: 50s, crash: m2 }
  - { at: 60s, put: { key: /message, value: again, from: m30, api: v2 }, as: after }
expect:
  - { by: 20s, members: [m1, m2, m3], on: m1 }
  - { at: 40s, registry: [m1, m2, m3] }
  - { at: 40s, journal: "falling back to proxy", on: m4 }
  - { at: 40s, journal: "falling back to proxy", on: m30 }
  - { at: 46s, response: last, status: 201 }
  - { always: { healthy: false }, since: 50s, until: 70s }
  - { at: 70s, response: after, status: 200 }
  - { at: 70s, members: [m1, m2, m3], on: m1 }
  - { always: discovery-size-respected }
narration:
  - step: 1
    text: Thirty machines get the same config. The first three to register bootstrap the cluster.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: Each of the others finds the cluster full and becomes a proxy.
    when: { kind: process.started, machine: m4, program: etcd }
    claims: [flatcar/any-number-of-machines]
    collapse: true
  - step: 3
    text: A client can use any machine. The proxy m30 forwards its write to a member.
    when: { kind: action.applied, action.id: last }
  - step: 4
    text: A member fails. The other two are still a majority (a quorum), and no proxy is promoted.
    when: { kind: action.applied, action.kind: crash }
  - step: 5
    text: m30 forwards to a live member, and the write succeeds.
    when: { kind: action.applied, action.id: after }
    clauses:
      - { text: the write succeeds, when: { kind: client.responded, id: after, status: 200 } }
takeaway: With v2 discovery, an auto-scaling group never has more members than the size of its token, and does not replace a failed one.
duration: 75s
