# Baseline: with the defect
# Generated faults: [{ at: 7s, delay: { from: m3, to: "*", by: 500ms } }, { at: 9s, delay: { from: m3, to: "*", by: 500ms } }, { at: 11s, delay: { from: m3, to: "*", by: 500ms } }]
# Exempt without the defect: waiver
title: The leader keeps its followers over links that stay slow, and one follower stops
cluster: 3
steps:
  - { at: 5s, etcdctl: move-leader $m3, allow-failure: true }
duration: 10s
