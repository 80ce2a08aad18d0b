title: An upgrade from 3.4 goes straight to 3.6
etcd-version: "3.4"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 8s, upgrade: { machine: m3, to: "3.6" } }
  # Fix: upgrade the members that panic to 3.5, which can apply the entry.
  - { at: 16s, upgrade: { machine: [m1, m2], to: "3.5" } }
  - { at: 17s, reboot: [m1, m2] }
expect:
  - { by: 15s, journal: "panic: not implemented" }
  - { at: 30s, healthy: true, on: m1, store: { orders: "42" } }
duration: 30s
