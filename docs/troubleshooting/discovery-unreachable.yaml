title: The discovery service cannot be reached (etcd 0.4)
description: "\"curl\" of the discovery URL fails on the machine."
etcd-version: "0.4"
discovery: { url: "http://10.10.10.200/506f6c1bc729377252232a0121247119" }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 3s, etcd: { flags: [-name=m1, -addr=10.10.10.1:4001, -peer-addr=10.10.10.1:7001, -discovery=http://10.10.10.200/506f6c1bc729377252232a0121247119] } }
steps:
  - { at: 1s, discovery: refusing }
expect:
  - { by: 10s, on: m1, journal: "must register itself to discovery service" }
duration: 10s
