title: A surplus machine has become a proxy, and cannot start again
etcd-version: "3.4"
discovery: { size: 1 }
cluster: { size: 1, spares: 1, bootstrap: discovery }
steps:
  - { at: 5s, etcdctl: put orders 42 }
  - { at: 6s, boot: m2 }
  - { at: 10s, reboot: m2 }
  # Fix: a proxy holds no data. `join` empties the machine and makes it a member.
  - { at: 14s, stop: m2 }
  - { at: 15s, join: m2 }
expect:
  - { by: 13s, on: m2, journal: "Both member and proxy directories exist" }
  - { by: 13s, on: m2, journal: "falling back to proxy" }
  - { at: 30s, healthy: true, on: m2, store: { orders: "42" } }
duration: 30s
