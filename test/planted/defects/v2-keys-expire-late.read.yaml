title: A step reads a key from the leader, 2.5 s after its TTL
etcd-version: "0.4"
cluster: 3
steps:
  - { at: 6s, put: { key: /a, value: b, ttl: 5 } }
  - { at: 13.5s, get: { key: /a, quorum: true }, allow-failure: true }
duration: 15s
