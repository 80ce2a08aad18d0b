title: A listen URL has a host name
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--listen-peer-urls=http://m1.example.com:2380] } }
  # Fix: listen on an IP address.
  - { at: 8s, reboot: { machine: m1, flags: [--listen-peer-urls=http://0.0.0.0:2380] } }
expect:
  - { by: 7s, on: m1, journal: "expected IP in URL for binding" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
