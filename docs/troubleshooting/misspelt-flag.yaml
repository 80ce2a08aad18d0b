title: A flag is misspelt
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--snapshot-cont=1000] } }
  # Fix: correct the flag.
  - { at: 8s, reboot: { machine: m1, flags: [--snapshot-count=1000] } }
expect:
  - { by: 7s, on: m1, journal: "flag provided but not defined" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
