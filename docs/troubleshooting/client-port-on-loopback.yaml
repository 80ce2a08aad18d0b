title: etcd listens for clients only on loopback
etcd-version: "3.5"
cluster: { size: 1, flags: [--listen-client-urls=http://127.0.0.1:2379] }
steps:
  - { at: 3s, etcdctl: { run: put orders 42 --endpoints=127.0.0.1:2379, from: m1 } }
  - { at: 4s, etcdctl: { run: get orders --endpoints=http://10.10.10.1:2379, timeout: 1s }, as: refused }
  # Fix: listen on the address that the client dials.
  - { at: 7s, reboot: { machine: m1, flags: [--listen-client-urls=http://0.0.0.0:2379] } }
  - { at: 11s, etcdctl: get orders --endpoints=http://10.10.10.1:2379 }
expect:
  - { at: 6s, response: refused, exit-code: 1, output: { contains: "context deadline exceeded" } }
  - { at: 12s, healthy: true, on: m1, store: { orders: "42" } }
duration: 12s
