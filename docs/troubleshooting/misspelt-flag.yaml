title: A flag is misspelt
description: "\"etcd --help\" of no version lists the flag."
etcd-version: "3.6"
machines:
  - { name: m1, private-ipv4: 10.0.0.1, bare: true }
steps:
  - { at: 0s, start: { machine: m1, env: &listen { ETCD_LISTEN_PEER_URLS: "http://0.0.0.0:2380", ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:2379" }, flags: [--name=m1, --initial-advertise-peer-urls=http://10.0.0.1:2380, --advertise-client-urls=http://10.0.0.1:2379, "--initial-cluster=m1=http://10.0.0.1:2380", --snapshot-cont=1000] } }
expect:
  - { by: 2s, on: m1, journal: "flag provided but not defined" }
duration: 2s
