title: A machine uses a token whose cluster is complete
etcd-version: "3.5"
discovery: { size: 1 }
cluster: { size: 1, spares: 1, bootstrap: discovery, flags: [--discovery-fallback=exit] }
steps:
  - { at: 5s, etcdctl: put orders 42 }
  - { at: 6s, boot: m2 }
  # Fix: add it with "member add", and start it empty and without discovery. `join` does all that.
  - { at: 10s, stop: m2 }
  - { at: 11s, join: m2 }
expect:
  - { by: 9s, on: m2, journal: "cluster is full" }
  - { at: 26s, healthy: true, on: m2, store: { orders: "42" } }
duration: 26s
