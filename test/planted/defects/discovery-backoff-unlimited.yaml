# Baseline: with the defect
# Generated faults: [{ at: 0s, discovery: refusing, duration: 9m }]
title: The discovery service returns after nine minutes
etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery }
duration: 20s
