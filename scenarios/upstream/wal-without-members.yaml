title: A member that loses power before its first sync restarts without a member list
etcd-version: "3.6"
expected-failure: wal-without-members
cluster: 1
steps:
  - { at: 0s, when: { kind: raft.appended }, crash: { machine: m1, disk: unsynced-lost }, duration: 1s }
expect:
  - { at: 30s, healthy: true }
duration: 30s
