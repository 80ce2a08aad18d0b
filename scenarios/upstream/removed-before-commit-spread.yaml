title: The survivor of two members never learns that the other was removed
etcd-version: "3.6"
expected-failure: removed-before-commit-spread
cluster: 2
steps:
  - { at: 12s, etcdctl: move-leader $m1 }
  - { at: 14s, etcdctl: { run: member remove $m1, to: m1 } }
  - { at: 14s, when: { kind: raft.appended, machine: m2 }, partition-oneway: { from: m1, to: m2 }, duration: 10s }
  - { at: 16s, stop: m1 }
expect:
  - { at: 40s, healthy: true }
duration: 40s
