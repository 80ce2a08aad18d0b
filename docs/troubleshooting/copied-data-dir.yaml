title: A new machine is cloned from a member's disk
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, stop: m1, duration: 3s }
  - { at: 5s, backup-disk: m1 }
  - { at: 6s, restore-disk: { machine: m2, of: m1 } }
  - { at: 7s, boot: { machine: m2, flags: [--data-dir=m1.etcd] } }
  # Fix: empty the clone, and add it as a new member.
  - { at: 13s, stop: m2 }
  - { at: 15s, join: m2 }
expect:
  - { at: 12s, leaders: [m1, m2] }
  - { at: 12s, violated: election-safety }
  - { at: 12s, violated: log-matching }
  - { at: 12s, violated: committed-entries-durable }
  - { at: 12s, violated: state-machine-safety }
  - { at: 30s, healthy: true, on: m2, store: { orders: "42" } }
duration: 30s
