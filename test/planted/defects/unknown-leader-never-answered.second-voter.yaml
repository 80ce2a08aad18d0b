# Fails: audit
title: The second voter loses power before it has the log, so its join times out
etcd-version: "3.6"
allow-etcd-failure: true
cluster: { size: 1, spares: 1 }
steps:
  - { at: 8s, join: { machine: m2, timeout: 10s }, allow-failure: true }
  - { at: 8s, when: { kind: raft.became-follower, machine: m2 }, crash: m2, duration: 1.5s }
  - { at: 25s, audit: true }
duration: 40s
