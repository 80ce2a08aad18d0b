title: "-peers names no running member"
etcd-version: "0.4"
cluster: 1
machines:
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 4s, etcd: { flags: [-name=m2, -addr=10.10.10.2:4001, -peer-addr=10.10.10.2:7001, -peers=10.10.10.1:7002] } }
steps:
  - { at: 3s, put: { key: /orders, value: "42" } }
  # Fix: name the peer address of a running member.
  - { at: 40s, reboot: { machine: m2, flags: [-peers=10.10.10.1:7001] } }
expect:
  - { by: 39s, on: m2, journal: "fail joining the cluster via given peers" }
  - { at: 46s, healthy: true, on: m2, store: { /orders: "42" } }
duration: 46s
