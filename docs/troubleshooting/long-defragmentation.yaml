title: A defragmentation takes longer than etcdctl waits
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, slow-disk: { machine: m1, by: 8s, file: defrag } }
  - { at: 5s, etcdctl: defrag, as: impatient }
  # Fix: let the first one end, and give the next more time.
  - { at: 15s, etcdctl: defrag --command-timeout=1m, as: patient }
expect:
  - { at: 11s, response: impatient, exit-code: 1, output: { contains: "context deadline exceeded" } }
  - { at: 24s, response: patient, exit-code: 0 }
  - { at: 25s, healthy: true, on: m1, store: { orders: "42" } }
duration: 25s
