title: A member was started with an older version
description: "The message quotes a cluster version that is newer than the binary."
cluster: 1
steps:
  - { at: 8s, upgrade: { machine: m1, to: "3.5" } }
expect:
  - { by: 15s, on: m1, journal: "downgrade" }
duration: 15s
