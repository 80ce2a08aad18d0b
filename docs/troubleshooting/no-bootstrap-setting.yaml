title: Two machines have neither -discovery nor -peers, so each bootstraps alone
etcd-version: "0.4"
machines:
  - { name: m1, private-ipv4: 10.10.10.1, etcd: { flags: [-name=m1, -addr=10.10.10.1:4001, -peer-addr=10.10.10.1:7001] } }
  - { name: m2, private-ipv4: 10.10.10.2, etcd: { flags: [-name=m2, -addr=10.10.10.2:4001, -peer-addr=10.10.10.2:7001] } }
steps:
  - { at: 4s, put: { key: /orders, value: "42", to: m1 } }
  # Fix: keep the cluster of m1. Start m2, whose writes are lost, empty and with -peers.
  - { at: 6s, stop: m2 }
  - { at: 7s, wipe: m2 }
  - { at: 8s, boot: { machine: m2, flags: [-peers=10.10.10.1:7001] } }
expect:
  - { at: 5s, leaders: [m1, m2] }
  - { at: 14s, healthy: true, on: m2, store: { /orders: "42" } }
duration: 14s
