title: All registrations of the discovery token have expired (etcd 0.4)
description: "The discovery URL has a _state key, but lists no other machine."
etcd-version: "0.4"
discovery: { url: "http://10.10.10.200/506f6c1bc729377252232a0121247119" }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 3s, etcd: { flags: [-name=m1, -addr=10.10.10.1:4001, -peer-addr=10.10.10.1:7001, -discovery=http://10.10.10.200/506f6c1bc729377252232a0121247119] } }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 8d, etcd: { flags: [-name=m2, -addr=10.10.10.2:4001, -peer-addr=10.10.10.2:7001, -discovery=http://10.10.10.200/506f6c1bc729377252232a0121247119] } }
steps:
  - { at: 7s, crash: m1 }
expect:
  - { by: 8d10s, on: m2, journal: "must register itself to discovery service" }
duration: 8d10s
