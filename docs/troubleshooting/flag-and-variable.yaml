title: A setting is both a flag and a variable
etcd-version: "3.5"
machines:
  - { name: m1, private-ipv4: 10.10.10.1, etcd: { flags: [--name=m1], env: { ETCD_NAME: m1 } } }
steps:
  # Fix: keep only the flag.
  - { at: 5s, reboot: { machine: m1, etcd: { flags: [--name=m1] } } }
  - { at: 11s, etcdctl: { run: put orders 42 --endpoints=127.0.0.1:2379, from: m1 } }
expect:
  - { by: 4s, on: m1, journal: "conflicting environment variable" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
