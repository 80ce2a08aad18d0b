title: Two members refuse to vote for each other, because one log is longer and the other is newer
etcd-version: "0.4"
expected-failure: logs-block-election
cluster: { size: 3, boot-at: [0s, 2s, 4s], bootstrap: discovery }
steps:
  # m1 is cut off while it is the leader, and appends writes that it cannot commit.
  - { at: 10s, isolate: m1, duration: 3s }
  - { at: 10s, workload: { for: 2s, to: [m1], clients: 8, timeout: 100ms } }
  # Its successor sends the third member a few entries of a later term, and then fails.
  - { at: 10s, when: { kind: raft.became-leader }, after: 200ms, crash: event-machine }
expect:
  - { by: 30s, event: { kind: workload.finished } }
duration: 30s
