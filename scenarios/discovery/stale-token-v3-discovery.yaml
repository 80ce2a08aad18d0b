title: "Stale token in v3 discovery: an exit, or an empty cluster"
description: A cluster is gone, and machines boot with its token (a stale token). The result depends on their addresses.
source: etcd documentation, "Discovery service protocol"
etcd-version: "3.6"
seed: "1"
start: 2025-08-10T14:00:00Z
cluster: { size: 3, spares: 1, boot-at: [0s, 1s, 2s], user-data: user-data/v3-discovery.butane.yaml }
steps:
  - { at: 8s, etcdctl: { run: put orders 42, from: m1 } }
  - { at: 10s, crash: { machine: m1, disk: wiped } }
  - { at: 10s, crash: { machine: m2, disk: wiped } }
  - { at: 10s, crash: { machine: m3, disk: wiped } }
  - { at: 20s, boot: m4 }
  - { at: 24s, boot: [m1, m2, m3] }
  - { at: 29s, etcdctl: { run: get orders, from: m1 }, as: read }
expect:
  - { at: 23s, exit-code: 1, on: m4 }
  - { at: 23s, journal: "cluster is full", on: m4 }
  - { at: 23s, registry: [m1, m2, m3] }
  - { at: 29s, members: [m1, m2, m3], on: m3 }
  - { at: 30s, response: read, output: "" }
  - { always: one-cluster-per-token }
  - { at: 30s, healthy: false }
narration:
  - step: 1
    text: m1, m2 and m3 have bootstrapped a cluster through a token, and a client has written a key.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: All three are lost with their disks. Their registrations have no TTL (time to live), so they stay.
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: m4 has a new peer address. The token's three places are taken, so its etcd exits. etcd 3.6 has no proxy to fall back to.
    when: { kind: machine.powered-on, machine: m4 }
    clauses:
      - { text: its etcd exits, when: { kind: process.exited, machine: m4, program: etcd } }
  - step: 4
    text: Three machines with the old addresses boot with empty disks. v2 discovery would reject them. Here each just overwrites its registration.
    when: { kind: action.applied, action.kind: boot, action.machine: m1 }
  - step: 5
    text: They form a healthy cluster with the old member IDs and cluster ID. But it is a new cluster, and the key is gone.
    when: { kind: action.applied, action.id: read }
    claims: [flatcar/no-second-cluster]
takeaway: v3 discovery rejects a new address under a stale token, but lets the old addresses bootstrap an empty cluster without a warning.
duration: 30s
