title: A key is gone soon after its lease has expired
cluster: 3
steps:
  - { at: 10s, put: { key: /a, value: "1", ttl: 5 } }
duration: 25s
