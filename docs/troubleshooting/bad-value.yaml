title: A URL has no scheme
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--listen-peer-urls=10.10.10.1:2380] } }
  # Fix: add the scheme.
  - { at: 8s, reboot: { machine: m1, flags: [--listen-peer-urls=http://10.10.10.1:2380] } }
expect:
  - { by: 7s, on: m1, journal: "invalid value" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
