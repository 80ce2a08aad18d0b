# Baseline: with the defect
# Generated faults: [{ at: 7s, slow-disk: { machine: m3, by: 1.3s } }]
# Exempt without the defect: waiver
title: Both followers stay with a leader whose disk stays slow
etcd-version: "3.6"
cluster: { size: 3, flags: [--election-timeout=2500] }
steps:
  - { at: 5s, etcdctl: move-leader $m3, allow-failure: true }
duration: 10s
