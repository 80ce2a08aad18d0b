# Exempt without the defect: leader-commits-with-old-voters
title: A member restarts after a known bug has forked the log
etcd-version: "3.5"
cluster: { size: 3, spares: 2 }
steps:
  - { at: 8s, etcdctl: move-leader $m3 }
  - { at: 14s, slow-disk: { machine: m3, by: 2m, file: database }, duration: 2s }
  - { at: 15s, etcdctl: { run: put /owner nobody, to: m1 } }
  - { at: 16s, etcdctl: { run: put /warm 1, to: m1 } }
  - { at: 17s, join: { machine: m4, timeout: 5s }, allow-failure: true }
  - { at: 40s, join: { machine: m5, timeout: 5s }, allow-failure: true }
  - { at: 60s, partition: [[m1, m3], [m2, m4, m5]], duration: 20s }
  - { at: 74s, etcdctl: { run: put /owner right, to: m2 } }
  - { at: 76s, etcdctl: { run: put /owner left, to: m1 } }
  - { at: 77s, isolate: m4 }
  - { at: 77s, crash: m4, duration: 100ms }
duration: 79.5s
