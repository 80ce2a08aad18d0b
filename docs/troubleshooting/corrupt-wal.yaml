title: The log of the only member is damaged
description: "There is no other member to copy the data from."
etcd-version: "3.4"
machines:
  - { name: m1, private-ipv4: 10.0.0.1, bare: true }
steps:
  - { at: 0s, start: { machine: m1, env: &listen { ETCD_LISTEN_PEER_URLS: "http://0.0.0.0:2380", ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:2379" }, flags: [--name=m1, --initial-advertise-peer-urls=http://10.0.0.1:2380, --advertise-client-urls=http://10.0.0.1:2379, "--initial-cluster=m1=http://10.0.0.1:2380"] } }
  - { at: 6s, etcdctl: { run: "put orders 42", from: m1 } }
  - { at: 8s, kill: m1 }
  - { at: 9s, corrupt-disk: m1 }
  - { at: 10s, start: { machine: m1, env: *listen, flags: [--name=m1, --initial-advertise-peer-urls=http://10.0.0.1:2380, --advertise-client-urls=http://10.0.0.1:2379, "--initial-cluster=m1=http://10.0.0.1:2380"] } }
expect:
  - { by: 12s, on: m1, journal: "crc mismatch" }
duration: 12s
