title: etcd 3.6 finds keys of the v2 API
etcd-version: "3.5"
cluster: { size: 1, flags: [--snapshot-count=2] }
steps:
  - { at: 3s, reboot: { machine: m1, flags: [--enable-v2] } }
  - { at: 7s, put: { key: /orders, value: "42", api: v2 } }
  - { at: 8s, etcdctl: put orders 42 }
  - { at: 9s, etcdctl: put invoices 7 }
  - { at: 10s, etcdctl: put invoices 8 }
  - { at: 11s, reboot: { machine: m1, flags: [] } }
  - { at: 15s, upgrade: { machine: m1, to: "3.6" } }
  # Fix: go back, delete the v2 keys, write until etcd has taken a snapshot, and upgrade again.
  - { at: 19s, upgrade: { machine: m1, to: "3.5" } }
  - { at: 20s, reboot: { machine: m1, flags: [--enable-v2] } }
  - { at: 24s, delete: { key: /orders, api: v2 } }
  - { at: 25s, etcdctl: put invoices 9 }
  - { at: 26s, etcdctl: put invoices 10 }
  - { at: 27s, etcdctl: put invoices 11 }
  - { at: 28s, reboot: { machine: m1, flags: [] } }
  - { at: 32s, upgrade: { machine: m1, to: "3.6" } }
expect:
  - { by: 18s, on: m1, journal: "detected disallowed custom content in v2store" }
  - { at: 38s, healthy: true, on: m1, store: { orders: "42" } }
duration: 38s
