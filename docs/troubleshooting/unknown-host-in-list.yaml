title: One list has a host that does not exist
description: "--initial-cluster differs in one entry, and the log also says \"no such host\"."
etcd-version: "3.4"
machines:
  - { name: m1, private-ipv4: 10.0.0.1, bare: true }
  - { name: m2, private-ipv4: 10.0.0.2, bare: true }
steps:
  - { at: 0s, start: { machine: m1, env: &listen { ETCD_LISTEN_PEER_URLS: "http://0.0.0.0:2380", ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:2379" }, flags: [--name=m1, --initial-advertise-peer-urls=http://10.0.0.1:2380, --advertise-client-urls=http://10.0.0.1:2379, "--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380"] } }
  - { at: 0s, start: { machine: m2, env: *listen, flags: [--name=m2, --initial-advertise-peer-urls=http://10.0.0.2:2380, --advertise-client-urls=http://10.0.0.2:2379, "--initial-cluster=m1=http://10.0.0.256:2380,m2=http://10.0.0.2:2380"] } }
expect:
  - { by: 10s, on: m2, journal: "cluster ID mismatch" }
  - { at: 10s, healthy: false }
duration: 10s
