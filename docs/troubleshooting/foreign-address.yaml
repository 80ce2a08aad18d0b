title: etcd listens on an address that the machine does not have
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--listen-peer-urls=http://203.0.113.1:2380] } }
  # Fix: listen on all interfaces.
  - { at: 8s, reboot: { machine: m1, flags: [--listen-peer-urls=http://0.0.0.0:2380] } }
expect:
  - { by: 7s, on: m1, journal: "cannot assign requested address" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
