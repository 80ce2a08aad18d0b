title: All registrations of a used token have expired
etcd-version: "0.4"
discovery: { tokens: [0123456789abcdef0123456789abcdef] }
cluster: { size: 1, spares: 1, bootstrap: discovery }
steps:
  - { at: 7s, crash: { machine: m1, disk: wiped } }
  - { at: 8d, boot: m2 }
  # Fix: the old cluster will not return, so use a new token for all machines.
  - { at: 8d10s, reboot: { machine: m2, flags: ["-discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdef"] } }
  - { at: 8d13s, boot: { machine: m1, flags: ["-discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdef"] } }
  - { at: 8d18s, put: { key: /orders, value: "42" } }
expect:
  - { by: 8d9s, on: m2, journal: "must register itself to discovery service as required" }
  - { at: 8d20s, healthy: true, on: m2, store: { /orders: "42" } }
duration: 8d20s
