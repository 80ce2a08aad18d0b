title: A leader that has removed itself from a cluster of two returns a stale value
etcd-version: "3.5"
expected-failure: read-from-removed-leader
cluster: { size: 2, flags: [--election-timeout=300, --heartbeat-interval=30] }
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 9s, etcdctl: put k old }
  - { at: 10s, etcdctl: { run: member remove $m1, to: m1 } }
  - { at: 10s, when: { kind: member.removed, machine: m2 }, isolate: m2 }
  # m1 would step down after an election timeout without m2. The pause makes it miss that time.
  - { at: 10s, when: { kind: member.removed, machine: m2 }, after: 10ms, pause: m1, duration: 700ms }
  - { at: 10s, when: { kind: raft.became-leader }, etcdctl: { run: put k new, to: m2 } }
  - { at: 10s, when: { kind: raft.became-leader }, after: 30ms, etcdctl: { run: get k, to: m1 } }
duration: 15s
