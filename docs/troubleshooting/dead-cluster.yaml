title: All registrations of the discovery token have expired (etcd 0.4)
description: "The discovery URL has a _state key, but lists no other machine."
etcd-version: "0.4"
cluster: { size: 2, bootstrap: discovery, boot-at: [0s, 8d] }
steps:
  - { at: 7s, crash: m1 }
expect:
  - { by: 8d10s, on: m2, journal: "must register itself to discovery service" }
duration: 8d10s
