# Baseline: with the defect
title: Only m1 takes a write, so only the audit of a search reaches m2
cluster: 3
steps:
  - { at: 8s, etcdctl: { run: put a 1, to: m1 } }
duration: 12s
