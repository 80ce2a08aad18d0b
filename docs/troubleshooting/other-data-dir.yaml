title: A member is started with another data directory
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, reboot: { machine: m3, flags: [--data-dir=m3.other] } }
  # Fix: point it at the directory that has its log.
  - { at: 10s, reboot: { machine: m3, flags: [--data-dir=m3.etcd] } }
expect:
  - { by: 9s, on: m3, journal: "has already been bootstrapped" }
  - { at: 16s, healthy: true, on: m3, store: { orders: "42" } }
duration: 16s
