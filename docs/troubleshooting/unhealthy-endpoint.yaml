title: One endpoint of three is down, and etcdctl calls the cluster unhealthy
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, stop: m3 }
  - { at: 7s, etcdctl: { run: endpoint health, to: [m1, m2, m3] }, as: check }
  # Fix: m1 and m2 are healthy, so there is a quorum. Start m3 on its own directory.
  - { at: 14s, boot: m3 }
  - { at: 19s, etcdctl: { run: endpoint health, to: [m1, m2, m3] } }
expect:
  - { at: 13s, response: check, exit-code: 1, output: { contains: "Error: unhealthy cluster" } }
  - { at: 20s, healthy: true, on: m3, store: { orders: "42" } }
duration: 20s
