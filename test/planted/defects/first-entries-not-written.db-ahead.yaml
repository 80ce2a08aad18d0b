# Fails: committed-entries-durable
title: A member with a healthy disk loses power at its first commit
etcd-version: "3.7"
cluster: { size: 1, spares: 1, flags: [--backend-batch-interval=50ms] }
steps:
  - { at: 0s, when: { kind: disk.step, machine: m1, step: database-commit }, crash: { machine: m1, disk: unsynced-lost }, duration: 2s }
  - { at: 15s, join: m2 }
duration: 25s
