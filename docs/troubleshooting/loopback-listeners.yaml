title: The members listen for peers only on loopback
etcd-version: "3.5"
cluster: { size: 2, flags: [--listen-peer-urls=http://localhost:2380] }
steps:
  # Fix: listen where the peers dial.
  - { at: 12s, reboot: { machine: [m1, m2], flags: [--listen-peer-urls=http://0.0.0.0:2380] } }
  - { at: 19s, etcdctl: put orders 42 }
expect:
  - { by: 11s, on: m1, journal: "failed to publish local member" }
  - { at: 21s, healthy: true, on: m1, store: { orders: "42" } }
duration: 21s
