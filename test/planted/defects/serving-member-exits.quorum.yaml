# Fails: quorum
title: The quorum should be back after an outage that the scenario asserts
cluster: 3
steps:
  - { at: 6s, crash: m1, duration: forever }
  - { at: 8s, crash: m2, duration: 2s }
expect:
  - { at: 9s, quorum: false }
  - { at: 30s, quorum: true }
duration: 30s
