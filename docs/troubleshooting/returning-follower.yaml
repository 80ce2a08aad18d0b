title: A follower returns from a partition and forces an election
etcd-version: "3.4"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, isolate: follower, duration: 6s }
  # Fix: turn on pre-vote, one member at a time. The same partition is then harmless.
  - { at: 20s, reboot: { machine: m1, flags: [--pre-vote] } }
  - { at: 25s, reboot: { machine: m2, flags: [--pre-vote] } }
  - { at: 30s, reboot: { machine: m3, flags: [--pre-vote] } }
  - { at: 36s, isolate: follower, duration: 6s }
expect:
  - { by: 19s, since: 11s, event: { kind: raft.became-leader } }
  - { never: { event: { kind: raft.became-leader } }, since: 36s }
  - { at: 52s, healthy: true, on: m1, store: { orders: "42" } }
duration: 52s
