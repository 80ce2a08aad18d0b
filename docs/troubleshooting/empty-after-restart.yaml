title: The only member is started with another data directory, and its keys are gone
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--data-dir=m1.other] } }
  # Fix: point it at the directory that has its log.
  - { at: 10s, reboot: { machine: m1, flags: [--data-dir=m1.etcd] } }
expect:
  - { at: 9s, on: m1, store: { orders: null } }
  - { at: 15s, violated: committed-entries-durable }
  - { at: 15s, healthy: true, on: m1, store: { orders: "42" } }
duration: 15s
