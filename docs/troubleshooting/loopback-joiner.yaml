title: A member joins with a loopback peer address
etcd-version: "0.4"
cluster: 1
machines:
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 4s, etcd: { flags: [-name=m2, -addr=10.10.10.2:4001, -peer-addr=127.0.0.1:7001, -peers=10.10.10.1:7001] } }
steps:
  - { at: 3s, put: { key: /orders, value: "42" } }
  # Fix: bootstrap again, with an address that the others can dial. The old keys are lost.
  - { at: 10s, stop: [m1, m2] }
  - { at: 11s, wipe: m1 }
  - { at: 12s, boot: m1 }
  - { at: 14s, boot: { machine: m2, flags: [-peer-addr=10.10.10.2:7001] } }
  - { at: 18s, put: { key: /invoices, value: "7" } }
expect:
  - { by: 9s, on: m1, journal: "leader.elected.at.same.term" }
  - { at: 20s, healthy: true, on: m2, store: { /orders: null, /invoices: "7" } }
duration: 20s
