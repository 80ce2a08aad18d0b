title: A firewall blocks the peer port
description: "\"curl http://PEER:2380/members\" fails on the new machine, but works on the old one."
etcd-version: "3.4"
machines:
  - { name: m1, private-ipv4: 10.0.0.1, bare: true }
  - { name: m2, private-ipv4: 10.0.0.2, bare: true }
steps:
  - { at: 0s, start: { machine: m1, env: { ETCD_LISTEN_PEER_URLS: "http://0.0.0.0:2380", ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:2379" }, flags: [--name=m1, --initial-advertise-peer-urls=http://10.0.0.1:2380, --advertise-client-urls=http://10.0.0.1:2379, "--initial-cluster=m1=http://10.0.0.1:2380"] } }
  - { at: 0s, firewall: { from: "*", to: "*", port: 2380, action: reject } }
  - { at: 6s, etcdctl: { run: "put orders 42", from: m1 } }
  - { at: 8s, join: m2, allow-failure: true }
expect:
  - { by: 18s, on: m2, journal: "cannot fetch cluster info from peer urls" }
duration: 18s
