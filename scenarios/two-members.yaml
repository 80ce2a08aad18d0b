title: A two-member cluster loses quorum when one member fails
description: One machine can fail, so you run two. Is that more fault tolerant?
source: etcd issues 5940 and 7906; etcd 0.4.9 as measured
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 8s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 5s, do: { put: { key: /colour, value: red, from: m1 } }, as: alone }
  - { at: 15s, do: { put: { key: /colour, value: green, from: m1 } }, as: both }
  - { at: 20s, do: { crash: m2 } }
  - { at: 25s, do: { put: { key: /colour, value: blue, from: m1, timeout: 20s } }, as: stuck }
  - { at: 27s, do: { get: { key: /colour, from: m1 } }, as: read }
  - { at: 35s, do: { boot: m2 } }
  - { at: 50s, do: { get: { key: /colour, from: m2 } }, as: healed }
expect:
  - { at: 6s, response: alone, status: 201 }
  - { at: 19s, leader: m1, followers: [m2] }
  - { at: 28s, response: read, status: 200, body: { contains: green } }
  - { at: 34s, store: { /colour: green }, on: m1 }
  - { by: 45s, response: stuck, status: 200 }
  - { at: 51s, response: healed, status: 200, body: { contains: blue } }
narration:
  - step: 1
    text: m1 bootstraps a cluster and is its only member. It commits writes by itself.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m2 joins. A majority (the quorum) is now two of two, so every write needs both members.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: m2 joins, when: { kind: cluster.join-accepted, machine: m2 } }
  - step: 3
    text: m2 loses power.
    when: { kind: action.applied, action.kind: crash }
  - step: 4
    text: m1 is still the leader, but has no quorum. Reads still succeed, but a write blocks.
    when: { kind: action.applied, action.id: stuck }
    clauses:
      - { text: Reads still succeed, when: { kind: client.responded, id: read } }
  - step: 5
    text: The write is committed only when m2 is back. With a third member there would have been no wait.
    when: { kind: machine.powered-on, machine: m2, boot: 2 }
    clauses:
      - { text: The write is committed, when: { kind: client.responded, id: stuck, status: 200 } }
takeaway: Two members are less available than one. If either fails, all writes block.
duration: 55s
