title: An upgrade meets a flag that the new version no longer has
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--enable-v2] } }
  - { at: 8s, upgrade: { machine: m1, to: "3.6" } }
  # Fix: remove the flag. No client used the v2 API.
  - { at: 12s, reboot: { machine: m1, flags: [] } }
expect:
  - { by: 11s, on: m1, journal: "flag provided but not defined" }
  - { at: 18s, healthy: true, on: m1, store: { orders: "42" } }
duration: 18s
