title: The client URL is not advertised
etcd-version: "3.5"
machines:
  - { name: m1, private-ipv4: 10.10.10.1, etcd: { flags: [--listen-client-urls=http://0.0.0.0:2379] } }
steps:
  # Fix: advertise the address that clients use.
  - { at: 5s, reboot: { machine: m1, flags: [--advertise-client-urls=http://10.10.10.1:2379] } }
  - { at: 11s, etcdctl: put orders 42 }
expect:
  - { by: 4s, on: m1, journal: "--advertise-client-urls is required" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
