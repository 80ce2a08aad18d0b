title: The client URL and the peer URL have the same port
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--listen-client-urls=http://10.10.10.1:2380] } }
  # Fix: give each listener its own port.
  - { at: 8s, reboot: { machine: m1, flags: [--listen-client-urls=http://10.10.10.1:2379] } }
expect:
  - { by: 7s, on: m1, journal: "address already in use" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
