title: A removed member was started with its old data
description: "\"etcdctl member list\" on another member does not show it."
cluster: 3
steps:
  - { at: 10s, etcdctl: { run: member remove $m3, to: m1 } }
expect:
  - { by: 30s, on: m3, journal: "permanently removed from the cluster" }
duration: 30s
