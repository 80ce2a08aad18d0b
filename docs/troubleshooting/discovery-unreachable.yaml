title: The discovery service cannot be reached (etcd 0.4)
description: "\"curl\" of the discovery URL fails on the machine."
etcd-version: "0.4"
cluster: { size: 1, bootstrap: discovery }
steps:
  - { at: 0s, discovery: refusing }
expect:
  - { by: 10s, on: m1, journal: "must register itself to discovery service" }
duration: 10s
