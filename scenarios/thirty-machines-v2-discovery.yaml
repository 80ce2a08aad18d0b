title: "An auto-scaling group in etcd 3.5: three members and 27 proxies"
description: An auto-scaling group boots every machine with the same config. In etcd 3.5, the size stored at the discovery URL decides how many become members.
source: Flatcar cluster discovery, "New clusters"
etcd-version: "3.5"
seed: "1"
fixed-seed: true
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3, ip: 10.10.10.200 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 1s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boot-at: 2s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m4, private-ipv4: 10.10.10.4, boot-at: 3s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m5, private-ipv4: 10.10.10.5, boot-at: 4s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m6, private-ipv4: 10.10.10.6, boot-at: 5s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m7, private-ipv4: 10.10.10.7, boot-at: 6s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m8, private-ipv4: 10.10.10.8, boot-at: 7s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m9, private-ipv4: 10.10.10.9, boot-at: 8s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m10, private-ipv4: 10.10.10.10, boot-at: 9s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m11, private-ipv4: 10.10.10.11, boot-at: 10s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m12, private-ipv4: 10.10.10.12, boot-at: 11s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m13, private-ipv4: 10.10.10.13, boot-at: 12s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m14, private-ipv4: 10.10.10.14, boot-at: 13s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m15, private-ipv4: 10.10.10.15, boot-at: 14s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m16, private-ipv4: 10.10.10.16, boot-at: 15s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m17, private-ipv4: 10.10.10.17, boot-at: 16s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m18, private-ipv4: 10.10.10.18, boot-at: 17s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m19, private-ipv4: 10.10.10.19, boot-at: 18s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m20, private-ipv4: 10.10.10.20, boot-at: 19s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m21, private-ipv4: 10.10.10.21, boot-at: 20s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m22, private-ipv4: 10.10.10.22, boot-at: 21s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m23, private-ipv4: 10.10.10.23, boot-at: 22s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m24, private-ipv4: 10.10.10.24, boot-at: 23s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m25, private-ipv4: 10.10.10.25, boot-at: 24s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m26, private-ipv4: 10.10.10.26, boot-at: 25s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m27, private-ipv4: 10.10.10.27, boot-at: 26s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m28, private-ipv4: 10.10.10.28, boot-at: 27s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m29, private-ipv4: 10.10.10.29, boot-at: 28s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m30, private-ipv4: 10.10.10.30, boot-at: 29s, user-data: user-data/new-cluster.butane.yaml }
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
  - { never: { event: { kind: raft.applied, machine: m2 } }, since: 50s }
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
