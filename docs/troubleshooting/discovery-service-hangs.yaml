title: The discovery service accepts connections, but does not respond
etcd-version: "3.5"
cluster: { size: 1, bootstrap: discovery, boot-at: 1s }
steps:
  - { at: 0s, discovery: hanging, as: outage }
  # Fix: repair the service, and start etcd again.
  - { at: 9s, heal: outage }
  - { at: 10s, reboot: m1 }
  - { at: 15s, etcdctl: put orders 42 }
expect:
  - { by: 8s, on: m1, journal: "failed to join discovery cluster (context deadline exceeded)" }
  - { at: 17s, healthy: true, on: m1, store: { orders: "42" } }
duration: 17s
