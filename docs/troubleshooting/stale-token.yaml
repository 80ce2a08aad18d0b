title: The discovery token belongs to a cluster that is gone (etcd 0.4)
description: "The discovery URL lists only addresses of machines that no longer run."
etcd-version: "0.4"
cluster: { size: 2, bootstrap: discovery, boot-at: [0s, 8s] }
steps:
  - { at: 7s, crash: m1 }
expect:
  - { by: 40s, on: m2, journal: "fail joining the cluster via given peers" }
duration: 40s
