# Exempt without the defect: snapshot-from-deposed-leader
title: Another member has panicked for a known bug
etcd-version: "0.4"
limits: { catch-up-entries: 2 }
cluster: { size: 3, boot-at: [0s, 2s, 4s], bootstrap: discovery, flags: [-snapshot-count=4] }
steps:
  - { at: 10s, partition: [[m1], [m3]], duration: 20s }
  - { at: 10s, pause: m3, duration: 8s }
  - { at: 18s, partition: [[m1], [m2]], duration: 20s }
allow-etcd-failure: true
expect:
  - { never: { event: { kind: process.exited, program: etcd } } }
duration: 50s
