title: The discovery token belongs to a cluster that is gone (etcd 0.4)
description: "The discovery URL lists only addresses of machines that no longer run."
etcd-version: "0.4"
discovery: { url: "http://10.10.10.200/506f6c1bc729377252232a0121247119" }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 3s, etcd: { flags: [-name=m1, -addr=10.10.10.1:4001, -peer-addr=10.10.10.1:7001, -discovery=http://10.10.10.200/506f6c1bc729377252232a0121247119] } }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 8s, etcd: { flags: [-name=m2, -addr=10.10.10.2:4001, -peer-addr=10.10.10.2:7001, -discovery=http://10.10.10.200/506f6c1bc729377252232a0121247119] } }
steps:
  - { at: 7s, crash: m1 }
expect:
  - { by: 40s, on: m2, journal: "fail joining the cluster via given peers" }
duration: 40s
