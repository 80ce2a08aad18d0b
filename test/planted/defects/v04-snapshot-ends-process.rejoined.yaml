# Exempt without the defect: snapshot-installed-again
title: Another member has panicked for a known bug
etcd-version: "0.4"
cluster: { size: 3, boot-at: [0s, 2s, 4s], flags: [-snapshot-count=40] }
machines:
  - { name: m3, etcd: { flags: [-snapshot-count=5] } }
limits: { catch-up-entries: 10 }
steps:
  - { at: 30s, remove-member: m3 }
allow-etcd-failure: true
expect:
  - { never: { event: { kind: process.exited, program: etcd } } }
duration: 50s
