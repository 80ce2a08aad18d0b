title: A step reads a key 2.5 s after its TTL, just after the first boot of a fourth machine
etcd-version: "0.4"
cluster: { size: 4, bootstrap: discovery, boot-at: [0s, 0s, 0s, 11s] }
steps:
  - { at: 6s, put: { key: /a, value: b, ttl: 5 } }
  - { at: 13.5s, get: { key: /a, quorum: true }, allow-failure: true }
duration: 16s
