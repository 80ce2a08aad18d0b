title: A second etcd is started on the data directory of a running one
etcd-version: "3.4"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, start: { machine: m1, flags: [--name=m1, --listen-peer-urls=http://localhost:2390, --listen-client-urls=http://localhost:2389, --advertise-client-urls=http://localhost:2389] } }
  # Fix: end both processes, and let only the service start again.
  - { at: 17s, reboot: m1 }
expect:
  - { by: 16s, on: m1, journal: "another etcd process is using" }
  - { at: 26s, healthy: true, on: m1, store: { orders: "42" } }
duration: 26s
