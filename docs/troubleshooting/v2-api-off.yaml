title: A client uses the v2 API, which is off by default
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, curl: { url: "http://10.10.10.1:2379/v2/keys" }, as: refused }
  # Fix: turn the v2 API on. It has keys of its own, and does not see those of the v3 API.
  - { at: 6s, reboot: { machine: m1, flags: [--enable-v2] } }
  - { at: 10s, curl: { url: "http://10.10.10.1:2379/v2/keys" } }
  - { at: 11s, curl: { url: "http://10.10.10.1:2379/v2/keys/orders" }, as: missing }
expect:
  - { at: 5s, response: refused, status: 404, body: { contains: 404 page not found } }
  - { at: 12s, response: missing, status: 404, body: { contains: Key not found } }
  - { at: 12s, healthy: true, on: m1, store: { orders: "42" } }
duration: 12s
