# Exempt without the defect: registered-but-never-started
title: A known bug keeps m1 out, and the two others must take a write
etcd-version: "3.5"
allow-etcd-failure: true
cluster: { size: 3, bootstrap: discovery }
steps:
  - { at: 0s, when: { kind: discovery.registered, machine: m1 }, crash: m1, duration: 1s }
  - { at: 20s, audit: true }
duration: 40s
