title: All members have the same name
description: "The message lists several URLs under one name."
etcd-version: "3.4"
machines:
  - { name: m1, private-ipv4: 10.0.0.1, bare: true }
  - { name: m2, private-ipv4: 10.0.0.2, bare: true }
  - { name: m3, private-ipv4: 10.0.0.3, bare: true }
steps:
  - { at: 0s, start: { machine: m1, env: &listen { ETCD_LISTEN_PEER_URLS: "http://0.0.0.0:2380", ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:2379" }, flags: [--name=etcd, --initial-advertise-peer-urls=http://10.0.0.1:2380, --advertise-client-urls=http://10.0.0.1:2379, "--initial-cluster=etcd=http://10.0.0.1:2380,etcd=http://10.0.0.2:2380,etcd=http://10.0.0.3:2380"] } }
  - { at: 0s, start: { machine: m2, env: *listen, flags: [--name=etcd, --initial-advertise-peer-urls=http://10.0.0.2:2380, --advertise-client-urls=http://10.0.0.2:2379, "--initial-cluster=etcd=http://10.0.0.1:2380,etcd=http://10.0.0.2:2380,etcd=http://10.0.0.3:2380"] } }
  - { at: 0s, start: { machine: m3, env: *listen, flags: [--name=etcd, --initial-advertise-peer-urls=http://10.0.0.3:2380, --advertise-client-urls=http://10.0.0.3:2379, "--initial-cluster=etcd=http://10.0.0.1:2380,etcd=http://10.0.0.2:2380,etcd=http://10.0.0.3:2380"] } }
expect:
  - { by: 2s, journal: "but missing from --initial-advertise-peer-urls" }
duration: 2s
