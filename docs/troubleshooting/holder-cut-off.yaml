title: The holder of a lease was cut off
description: "The client could not reach any member for a whole TTL."
etcd-version: "3.4"
machines:
  - { name: m1, private-ipv4: 10.0.0.1, bare: true }
  - { name: m2, private-ipv4: 10.0.0.2, bare: true }
steps:
  - { at: 0s, start: { machine: m1, env: &listen { ETCD_LISTEN_PEER_URLS: "http://0.0.0.0:2380", ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:2379" }, flags: [--name=m1, --initial-advertise-peer-urls=http://10.0.0.1:2380, --advertise-client-urls=http://10.0.0.1:2379, "--initial-cluster=m1=http://10.0.0.1:2380"] } }
  - { at: 3s, etcdctl: { run: "lease grant 9", from: m2, to: m1 }, as: lease }
  - { at: 4s, etcdctl: { run: "lease keep-alive $lease", from: m2, to: m1 }, as: keep-alive }
  - { at: 8s, partition: [[m1], [m2]], duration: 12s }
expect:
  - { at: 22s, response: keep-alive, output: { contains: "expired or revoked" } }
duration: 22s
