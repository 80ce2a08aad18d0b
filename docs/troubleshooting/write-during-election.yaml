title: Requests arrive just after the leader has crashed
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 7s, crash: m1, duration: 10s }
  - { at: 7.1s, etcdctl: { run: put invoices 7, to: m2, timeout: 10s }, as: write }
  - { at: 7.1s, curl: { url: "http://10.10.10.2:2379/v3/kv/range", method: POST, body: '{"key": "b3JkZXJz"}' }, as: read }
  # Fix: repeat the requests.
  - { at: 16s, etcdctl: { run: put invoices 7, to: m2 } }
  - { at: 16s, etcdctl: { run: get orders, to: m2 } }
expect:
  - { at: 15s, response: write, exit-code: 1, output: { contains: "etcdserver: request timed out" } }
  - { at: 15s, response: read, body: { contains: "etcdserver: leader changed" } }
  - { at: 25s, healthy: true, on: m1, store: { orders: "42", invoices: "7" } }
duration: 25s
