title: An upgrade skipped a minor version
description: "The data, or another member, is two or more minor versions away from this binary."
etcd-version: "3.4"
cluster: 3
steps:
  - { at: 8s, upgrade: { machine: m3, to: "3.6" } }
expect:
  - { by: 15s, journal: "panic: not implemented" }
duration: 15s
