title: A member that needs a second snapshot from one leader refuses it
etcd-version: "0.4"
expected-failure: stuck-snapshotting
limits: { catch-up-entries: 2 }
cluster: { size: 3, boot-at: [0s, 2s, 4s], bootstrap: discovery, flags: [-snapshot-count=4] }
steps:
  # m3 joins through a snapshot, and then falls behind another one.
  - { at: 10s, isolate: m3, duration: 8s }
  - { at: 20s, workload: { for: 1s } }
expect:
  - { by: 30s, event: { kind: workload.finished } }
duration: 30s
