# Baseline: with the defect
# Generated faults: [{ at: 2.5s, isolate: m1, duration: 20s }, { at: 10s, expire: discovery-history }, { at: 10s, reset-connections: discovery }]
# Exempt without the defect: discovery-watch-compacted
title: A known bug keeps m1 in discovery, so the run is judged without its later steps
cluster: { size: 3, bootstrap: discovery, boot-at: [0s, 3s, 3s] }
steps:
  - { at: 12s, crash: discovery }
  - { at: 14s, crash: m1, duration: 2s }
duration: 28s
