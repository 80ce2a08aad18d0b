title: Skipping a version crashes the members that were not upgraded
description: One member of a 3.4 cluster is upgraded straight to 3.6.
source: etcd 3.4.23 and 3.6.14 as measured
etcd-version: "3.4"
seed: "1"
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 8s, etcdctl: put orders 42, as: before }
  - { at: 10s, upgrade: { machine: m3, to: "3.6" } }
  - { at: 16s, etcdctl: put orders 43 --command-timeout=2s, as: during }
  - { at: 19s, upgrade: { machine: m1, to: "3.6" } }
  - { at: 20s, upgrade: { machine: m2, to: "3.6" } }
  - { at: 35s, etcdctl: get orders --print-value-only, as: after }
expect:
  - { by: 16s, event: { kind: etcd.version-refused, reason: unknown-request } }
  - { by: 19s, response: during, exit-code: 1 }
  - { by: 38s, response: after, output: { matches: "^4[23]$" } }
  - { at: 38s, store: { orders: { matches: "^4[23]$" } }, on: m1 }
  - { at: 38s, store: { orders: { matches: "^4[23]$" } }, on: m2 }
narration:
  - step: 1
    text: m1, m2 and m3 run etcd 3.4.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m3 restarts as etcd 3.6. Nothing refuses it. It publishes its name with a request that 3.4 does not know, and a 3.4 member that applies it panics.
    when: { kind: action.applied, action.kind: upgrade, action.machine: m3 }
    clauses:
      - { text: panics, when: { kind: etcd.version-refused } }
  - step: 3
    text: The cluster is down, and a write times out. The request is in the Raft log, so a restart of 3.4 would only panic again.
    when: { kind: action.applied, action.id: during }
    clauses:
      - { text: a write times out, when: { kind: etcdctl.exited, id: during } }
  - step: 4
    text: The way out is forward. With 3.6 on every member, the cluster recovers with its data.
    when: { kind: action.applied, action.kind: upgrade, action.machine: m1 }
    clauses:
      - { text: recovers with its data, when: { kind: etcdctl.exited, id: after } }
takeaway: Upgrade one minor version at a time. A 3.4 cluster does not refuse a 3.6 member; it crashes.
duration: 40s
