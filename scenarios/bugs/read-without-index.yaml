title: A linearizable v3 read skips ReadIndex and returns stale data
source: injected bug read-without-index
etcd-version: "3.4"
expected-failure: [linearizable, revisions-increase]
cluster: 3
steps:
  - { at: 8s, isolate: leader, as: old }
  - { at: 8s, when: { kind: raft.became-leader }, etcdctl: { run: put owner bob, from: operator, to: event-machine }, as: write }
  # Without the bug, this read times out.
  - { at: 8s, when: { kind: etcdctl.exited, id: write }, after: 100ms, etcdctl: { run: get owner, from: operator, to: old, timeout: 1s }, allow-failure: true }
bugs:
  - read-without-index
expect:
  - { at: 18s, linearizable: true }
duration: 18s
