title: A member joined with a loopback peer address (etcd 0.4)
description: "The member list has 127.0.0.1 for one machine."
etcd-version: "0.4"
cluster: 1
machines:
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 3s, etcd: { flags: [-name=m2, -addr=10.10.10.2:4001, -peer-addr=127.0.0.1:7001, -peers=10.10.10.1:7001] } }
expect:
  - { by: 10s, on: m1, journal: "leader.elected.at.same.term" }
duration: 10s
