title: etcd listens on an address that the machine does not have
description: "\"ip address\" does not show it. This is usual for a public address behind NAT, and for the host's address in a container."
cluster: { size: 1, flags: ["--listen-peer-urls=http://203.0.113.1:2380"] }
expect:
  - { by: 10s, on: m1, journal: "cannot assign requested address" }
duration: 10s
