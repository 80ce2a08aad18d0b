title: The election timeout exceeds 50 s
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--election-timeout=60000] } }
  # Fix: make it ten heartbeat intervals.
  - { at: 8s, reboot: { machine: m1, flags: [--election-timeout=1000] } }
expect:
  - { by: 7s, on: m1, journal: "is too long, and should be set less than" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
