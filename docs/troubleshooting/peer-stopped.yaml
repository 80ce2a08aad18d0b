title: A member stops, and the others lose their connections to it
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, stop: m3 }
  # Fix: start it on its own directory.
  - { at: 9s, boot: m3 }
expect:
  - { by: 8s, on: m1, journal: "lost TCP streaming connection" }
  - { by: 15s, since: 9s, on: m1, journal: "became active" }
  - { at: 15s, healthy: true, on: m3, store: { orders: "42" } }
duration: 15s
