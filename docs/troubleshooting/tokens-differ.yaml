title: The initial members have different cluster tokens
description: "--initial-cluster is the same everywhere, but --initial-cluster-token is not."
etcd-version: "3.4"
machines:
  - { name: m1, private-ipv4: 10.0.0.1, bare: true }
  - { name: m2, private-ipv4: 10.0.0.2, bare: true }
  - { name: m3, private-ipv4: 10.0.0.3, bare: true }
steps:
  - { at: 0s, start: { machine: m1, env: &listen { ETCD_LISTEN_PEER_URLS: "http://0.0.0.0:2380", ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:2379" }, flags: [--name=m1, --initial-advertise-peer-urls=http://10.0.0.1:2380, --advertise-client-urls=http://10.0.0.1:2379, "--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380"] } }
  - { at: 0s, start: { machine: m2, env: *listen, flags: [--name=m2, --initial-advertise-peer-urls=http://10.0.0.2:2380, --advertise-client-urls=http://10.0.0.2:2379, "--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380"] } }
  - { at: 0s, start: { machine: m3, env: *listen, flags: [--name=m3, --initial-advertise-peer-urls=http://10.0.0.3:2380, --advertise-client-urls=http://10.0.0.3:2379, "--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380", --initial-cluster-token=other] } }
  - { at: 6s, etcdctl: { run: "put orders 42", from: m1 } }
expect:
  - { by: 10s, on: m1, journal: "cluster ID mismatch" }
  - { at: 10s, healthy: false }
duration: 10s
