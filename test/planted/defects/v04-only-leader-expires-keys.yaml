title: The TTL of a key elapses on three members
etcd-version: "0.4"
cluster: { size: 3, boot-at: [0s, 2s, 4s] }
steps:
  - { at: 8s, put: { key: /a, value: one, ttl: 5 } }
duration: 15s
