title: A rolling upgrade from 3.5 to 3.6
description: Three members are upgraded one at a time while clients keep writing. When does it become irreversible?
source: etcd 3.5.30 and 3.6.14 as measured
etcd-version: "3.5"
seed: "1"
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 8s, etcdctl: put release old, as: before }
  - { at: 10s, upgrade: { machine: m1, to: "3.6" } }
  - { at: 15s, upgrade: { machine: m2, to: "3.6" } }
  - { at: 22s, etcdctl: put release mixed, as: mixed }
  - { at: 25s, upgrade: { machine: m3, to: "3.6" } }
  - { at: 35s, etcdctl: get release --print-value-only, as: after }
  - { at: 38s, upgrade: { machine: m3, to: "3.5" } }
expect:
  - { by: 14s, journal: '"local-server-version":"3.6.14"', on: m1 }
  - { by: 24s, response: mixed, output: OK }
  - { by: 34s, event: { kind: cluster.version-changed, clusterVersion: 3.6.0 } }
  - { by: 37s, response: after, output: mixed }
  - { by: 42s, journal: invalid downgrade, on: m3 }
  - { at: 45s, healthy: false }
narration:
  - step: 1
    text: m1, m2 and m3 run etcd 3.5. They have agreed on a cluster version, which is the lowest version among them.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m1 restarts as etcd 3.6, with the same flags and data. The other two are a quorum meanwhile.
    when: { kind: action.applied, action.kind: upgrade, action.machine: m1 }
    clauses:
      - { text: restarts as etcd 3.6, when: { kind: server.listening, machine: m1 } }
  - step: 3
    text: m2 follows. The cluster version is still 3.5, so writes succeed and each member could still go back.
    when: { kind: action.applied, action.kind: upgrade, action.machine: m2 }
    clauses:
      - { text: writes succeed, when: { kind: etcdctl.exited, id: mixed } }
  - step: 4
    text: m3 is the last. The leader asks every member for its version every 4 s, and now raises the cluster version to 3.6.
    when: { kind: action.applied, action.kind: upgrade, action.machine: m3 }
    clauses:
      - { text: raises the cluster version to 3.6, when: { kind: cluster.version-changed } }
  - step: 5
    text: An operator puts 3.5 back on m3. It refuses to start, because it is older than the cluster version.
    when: { kind: action.applied, action.kind: upgrade, action.etcdVersion: "3.5" }
    clauses:
      - { text: refuses to start, when: { kind: etcd.version-refused } }
takeaway: Upgrade one member at a time. Once the last one is upgraded, going back needs "etcdctl downgrade enable" first.
duration: 45s
