title: A member that was bootstrapped by discovery loses its disk
etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery }
steps:
  - { at: 6s, etcdctl: put orders 42 }
  - { at: 7s, crash: { machine: m3, disk: wiped } }
  - { at: 8s, boot: m3 }
  # Fix: replace it. `join` adds it, and starts it empty and without discovery.
  - { at: 13s, stop: m3 }
  - { at: 15s, etcdctl: { run: member remove $m3, to: m1 } }
  - { at: 16s, join: m3 }
expect:
  - { by: 12s, on: m3, journal: "member has been registered with discovery service" }
  - { at: 30s, healthy: true, on: m3, store: { orders: "42" } }
duration: 30s
