title: etcd 3.7 ignores ETCD_DISCOVERY, and each machine starts its own cluster
description: A config that bootstrapped one cluster with etcd 3.6 boots three healthy ones with 3.7.
source: etcd 3.7.1 as measured
etcd-version: "3.7"
seed: "1"
start: 2026-09-01T09:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
cluster: { size: 3, boot-at: [0s, 1s, 2s], user-data: user-data/discovery-variable.butane.yaml }
steps:
  - { at: 15s, etcdctl: { run: put orders 42, from: m1 }, as: write }
  - { at: 17s, etcdctl: { run: get orders, from: m2 }, as: read }
expect:
  - { by: 10s, journal: '"environment-variable":"ETCD_DISCOVERY=', on: m1 }
  - { at: 14s, members: [m1], on: m1 }
  - { at: 14s, members: [m2], on: m2 }
  - { by: 16s, response: write, output: OK }
  - { by: 18s, response: read, output: "" }
  - { at: 20s, healthy: false }
narration:
  - step: 1
    text: m1 boots with ETCD_DISCOVERY. To etcd 3.7 that is an unknown variable, which is only a warning. With no other bootstrap setting, m1 starts a cluster of one.
    when: { kind: machine.powered-on, machine: m1 }
    clauses:
      - { text: starts a cluster of one, when: { kind: cluster.bootstrapped, machine: m1 } }
  - step: 2
    text: m2 and m3 do the same. All three are leaders, and all three report that they are healthy.
    when: { kind: raft.became-leader, machine: m2 }
  - step: 3
    text: A write to m1 succeeds, but m2 does not have the key. This is split-brain, without any network fault.
    when: { kind: action.applied, action.id: write }
    clauses:
      - { text: succeeds, when: { kind: etcdctl.exited, id: write } }
      - { text: does not have the key, when: { kind: etcdctl.exited, id: read } }
takeaway: An unknown flag stops etcd, but an unknown variable does not. After a bootstrap, check that "etcdctl member list" shows every member.
duration: 20s
