title: An upgrade skipped a minor version
description: "The data, or another member, is two or more minor versions away from this binary."
etcd-version: "3.4"
cluster: 3
steps:
  - { at: 8s, do: { upgrade: { machine: m3, to: "3.6" } } }
expect:
  - { by: 15s, on: m3, journal: "panic: unmarshal should never fail" }
duration: 15s
