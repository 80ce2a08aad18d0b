title: The only voter returns a stale value right after its election
etcd-version: "3.6"
expected-failure: read-before-first-commit
cluster: 2
limits: { message-bytes: 1 }
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 9s, etcdctl: put k old }
  # m1 removes itself and acknowledges two more writes. m2 has them, but not their commit index.
  - { at: 10s, slow-disk: { machine: m2, by: 100ms } }
  - { at: 10s, etcdctl: { run: member remove $m1, to: m1 } }
  - { at: 10.04s, etcdctl: { run: put other x, to: m1 } }
  - { at: 10.05s, etcdctl: { run: put k new, to: m1 } }
  - { at: 10.1s, when: { kind: raft.became-leader }, etcdctl: { run: get k, to: m2 } }
  - { at: 10.1s, when: { kind: raft.became-leader }, etcdctl: { run: put other y, to: m2 } }
duration: 15s
