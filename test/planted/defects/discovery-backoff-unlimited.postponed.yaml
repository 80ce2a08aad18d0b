# Baseline: with the defect
# Generated faults: [{ at: 0s, discovery: refusing, duration: 9m }]
title: The fault delays the bootstrap past the end of the service, so the run is repeated with a later step
etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery }
steps:
  - { at: 15s, crash: discovery }
duration: 20s
