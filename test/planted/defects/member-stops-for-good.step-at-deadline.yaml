# Fails: healthy
title: The cluster has to stay healthy until a step at the deadline
cluster: 3
steps:
  - { at: 25s, crash: m3, duration: 1s }
expect:
  - { by: 25s, since: 15s, healthy: true }
duration: 40s
