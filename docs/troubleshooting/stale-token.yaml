title: A new machine uses the token of a cluster that is gone
etcd-version: "0.4"
discovery: { tokens: [0123456789abcdef0123456789abcdef] }
cluster: { size: 1, spares: 1, bootstrap: discovery }
steps:
  - { at: 7s, crash: { machine: m1, disk: wiped } }
  - { at: 8s, boot: m2 }
  # Fix: the old cluster will not return, so use a new token for all machines.
  - { at: 40s, reboot: { machine: m2, flags: ["-discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdef"] } }
  - { at: 43s, boot: { machine: m1, flags: ["-discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdef"] } }
  - { at: 48s, put: { key: /orders, value: "42" } }
expect:
  - { by: 39s, on: m2, journal: "fail joining the cluster via given peers" }
  - { at: 50s, healthy: true, on: m2, store: { /orders: "42" } }
duration: 50s
