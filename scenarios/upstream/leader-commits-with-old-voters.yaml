title: A leader that lags in applying commits with its old voters
description: The leader's database hangs while two members are added. Can both sides of a partition acknowledge a write?
etcd-version: "3.5"
expected-failure: leader-commits-with-old-voters
cluster: { size: 3, spares: 2 }
steps:
  - { at: 8s, etcdctl: move-leader $m3 }
  - { at: 14s, slow-disk: { machine: m3, by: 45s, file: database }, duration: 2s }
  # The first write starts a commit of the database, and the second waits for it.
  - { at: 15s, etcdctl: { run: put /owner nobody, to: m1 } }
  - { at: 16s, etcdctl: { run: put /warm 1, to: m1 } }
  - { at: 17s, join: m4 }
  - { at: 30s, join: m5 }
  - { at: 42s, partition: [[m1, m3], [m2, m4, m5]], duration: 12s }
  - { at: 49s, etcdctl: { run: put /owner right, to: m2 }, as: right }
  - { at: 51s, etcdctl: { run: put /owner left, to: m1 }, as: left }
  - { at: 70s, etcdctl: { run: get /owner --print-value-only, to: m2 }, as: read }
duration: 72s
