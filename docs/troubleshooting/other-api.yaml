title: A key is written with the v2 API and read with the v3 API
etcd-version: "3.5"
cluster: { size: 1, flags: [--enable-v2] }
steps:
  - { at: 3s, put: { key: /orders, value: "42", api: v2 } }
  - { at: 4s, get: { key: /orders, api: v3 }, as: missing }
  # Fix: read with the API that wrote the key.
  - { at: 6s, get: { key: /orders, api: v2 }, as: found }
expect:
  - { at: 5s, response: missing, value: null }
  - { at: 7s, response: found, value: "42" }
  - { at: 7s, healthy: true, on: m1, store: { /orders: "42" } }
duration: 7s
