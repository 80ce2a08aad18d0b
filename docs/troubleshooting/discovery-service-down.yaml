title: The discovery service does not respond
etcd-version: "3.5"
cluster: { size: 1, bootstrap: discovery, boot-at: 1s }
steps:
  - { at: 0s, discovery: refusing, as: outage }
  # Fix: make the service reachable, and restart etcd, which ends its backoff.
  - { at: 6s, heal: outage }
  - { at: 7s, reboot: m1 }
  - { at: 12s, etcdctl: put orders 42 }
expect:
  - { by: 5s, on: m1, journal: "retry connecting to discovery service" }
  - { at: 14s, healthy: true, on: m1, store: { orders: "42" } }
duration: 14s
