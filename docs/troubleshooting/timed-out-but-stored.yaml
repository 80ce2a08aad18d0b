title: A write times out, and is stored all the same
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, pause: followers, duration: 800ms }
  - { at: 5.2s, etcdctl: { run: put invoice paid, to: leader, timeout: 300ms }, as: unknown }
  # Fix: retry with a condition, so that the write cannot take effect twice.
  - { at: 9s, put: { key: invoice, value: paid again, prev-exist: false }, as: retry }
expect:
  - { at: 6s, response: unknown, exit-code: 1, output: { contains: "context deadline exceeded" } }
  - { at: 10s, response: retry, output: { contains: compare failed } }
  - { at: 10s, healthy: true, on: m1, store: { orders: "42", invoice: paid } }
duration: 10s
