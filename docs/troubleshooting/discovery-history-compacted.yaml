title: A member misses two registrations, and the discovery service compacts them
etcd-version: "3.7"
cluster: { size: 3, bootstrap: discovery, boot-at: [1s, 5s, 6s] }
steps:
  - { at: 4s, isolate: m1, duration: 6s }
  - { at: 9s, expire: discovery-history }
  - { at: 9s, reset-connections: discovery }
  - { at: 12s, etcdctl: { run: put orders 42, to: m2 } }
  # Fix: restart the member that waits.
  - { at: 35s, reboot: m1 }
expect:
  - { at: 34s, diagnosis: incomplete-cluster, on: m1 }
  - { at: 50s, healthy: true, on: m1, store: { orders: "42" } }
duration: 50s
