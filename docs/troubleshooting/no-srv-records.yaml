title: The SRV records do not exist
description: "\"dig SRV _etcd-server._tcp.DOMAIN\" returns nothing."
etcd-version: "3.4"
machines:
  - { name: m1, private-ipv4: 10.0.0.1, bare: true, names: [etcd-1.etcd] }
  - { name: m2, private-ipv4: 10.0.0.2, bare: true, names: [etcd-2.etcd] }
  - { name: m3, private-ipv4: 10.0.0.3, bare: true, names: [etcd-3.etcd] }
steps:
  - { at: 0s, start: { machine: m1, env: &listen { ETCD_LISTEN_PEER_URLS: "http://0.0.0.0:2380", ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:2379" }, flags: [--name=m1, --initial-advertise-peer-urls=http://etcd-1.etcd:2380, --advertise-client-urls=http://etcd-1.etcd:2379, --discovery-srv=etcd] } }
  - { at: 0s, start: { machine: m2, env: *listen, flags: [--name=m2, --initial-advertise-peer-urls=http://etcd-2.etcd:2380, --advertise-client-urls=http://etcd-2.etcd:2379, --discovery-srv=etcd] } }
  - { at: 0s, start: { machine: m3, env: *listen, flags: [--name=m3, --initial-advertise-peer-urls=http://etcd-3.etcd:2380, --advertise-client-urls=http://etcd-3.etcd:2379, --discovery-srv=etcd] } }
expect:
  - { by: 2s, on: m1, journal: "error querying DNS SRV records" }
duration: 2s
