title: A member that rejoins installs the same snapshot again
description: m3 joins through a snapshot, is removed while it is down, and returns. Its store goes back to that snapshot, and it never applies the next write again.
source: etcd 0.4.9, goraft, server.go, processSnapshotRequest
etcd-version: "0.4"
expected-failure: snapshot-installed-again
cluster: { size: 3, boot-at: [0s, 2s, 60s], flags: [-snapshot-count=100, -cluster-remove-delay=5] }
limits: { catch-up-entries: 10 }
steps:
  - { at: 57s, put: { key: /owner, value: alice, to: m1 } }
  - { at: 65s, crash: m3, duration: 10s }
expect:
  - { at: 80s, store: { /owner: alice }, on: m3 }
duration: 80s
