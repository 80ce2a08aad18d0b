title: None of the configured peers responds (etcd 0.4)
description: "-peers has the address of no running member."
etcd-version: "0.4"
cluster: 1
machines:
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 3s, etcd: { flags: [-name=m2, -addr=10.10.10.2:4001, -peer-addr=10.10.10.2:7001, -peers=10.10.10.1:7002] } }
expect:
  - { by: 45s, on: m2, journal: "fail joining the cluster via given peers" }
duration: 45s
