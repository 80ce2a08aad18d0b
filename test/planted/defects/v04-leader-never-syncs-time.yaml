title: The TTL of a key elapses on a single member
etcd-version: "0.4"
cluster: 1
steps:
  - { at: 8s, put: { key: /a, value: one, ttl: 5 } }
duration: 60s
