title: A follower of etcd 0.4 is down
etcd-version: "0.4"
cluster: 3
steps:
  - { at: 8s, put: { key: /orders, value: "42" } }
  - { at: 10s, crash: m3 }
  # Fix: start it on its own directory.
  - { at: 15s, boot: m3 }
expect:
  - { by: 14s, since: 10s, journal: 'heartbeat time out peer="m3"' }
  - { never: { journal: { contains: heartbeat time out } }, since: 20s }
  - { at: 40s, healthy: true, on: m3, store: { /orders: "42" } }
duration: 40s
