title: A client sends no credentials, and another a token that the member does not know
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: user add root:secret }
  - { at: 4.5s, etcdctl: user grant-role root root }
  - { at: 5s, etcdctl: auth enable }
  - { at: 6s, etcdctl: get orders, as: anonymous }
  - { at: 6s, curl: { url: "http://10.10.10.1:2379/v3/kv/range", method: POST, headers: { Authorization: expired.1 }, body: '{"key": "b3JkZXJz"}' }, as: expired }
  # Fix: authenticate, which returns a new token.
  - { at: 8s, etcdctl: get orders --user=root:secret }
expect:
  - { at: 7s, response: anonymous, exit-code: 1, output: { contains: "user name is empty" } }
  - { at: 7s, response: expired, body: { contains: "invalid auth token" } }
  - { at: 9s, healthy: true, on: m1, store: { orders: "42" } }
duration: 9s
