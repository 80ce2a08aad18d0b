title: A member that rejoins panics over an older snapshot
description: m3 is removed, stands by, and joins again. It starts from its own snapshot, which is newer than the one that the leader then sends.
source: etcd 0.4.9, goraft, server.go, processSnapshotRequest
etcd-version: "0.4"
expected-failure: snapshot-installed-again
cluster: { size: 3, boot-at: [0s, 2s, 4s], flags: [-snapshot-count=40] }
machines:
  - { name: m3, etcd: { flags: [-snapshot-count=5] } }
limits: { catch-up-entries: 10 }
steps:
  - { at: 30s, remove-member: m3 }
duration: 40s
