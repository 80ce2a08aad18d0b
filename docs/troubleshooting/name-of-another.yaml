title: A member was given the name of another one
etcd-version: "3.5"
cluster: 2
machines:
  - { name: m2, etcd: { flags: [--name=m1] } }
steps:
  # Fix: start it under its own name.
  - { at: 5s, reboot: { machine: m2, flags: [--name=m2] } }
  - { at: 11s, etcdctl: put orders 42 }
expect:
  - { by: 4s, on: m2, journal: "but missing from --initial-advertise-peer-urls" }
  - { at: 13s, healthy: true, on: m2, store: { orders: "42" } }
duration: 13s
