title: A step reads a key 2.5 s after its TTL, and a member has returned shortly before
etcd-version: "0.4"
cluster: 3
steps:
  - { at: 6s, put: { key: /a, value: b, ttl: 5 } }
  - { at: 7s, reboot: follower }
  - { at: 13.5s, get: { key: /a, quorum: true }, allow-failure: true }
duration: 15s
