title: etcd 3.6 finds keys of the v2 API
description: "The member ran with --enable-v2 before the upgrade."
etcd-version: "3.5"
machines:
  - { name: m1, private-ipv4: 10.10.10.1, etcd: { flags: [--name=m1, --listen-peer-urls=http://0.0.0.0:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --initial-cluster=m1=http://10.10.10.1:2380, --snapshot-count=2, --listen-client-urls=http://0.0.0.0:2379, --advertise-client-urls=http://10.10.10.1:2379], env: { ETCD_ENABLE_V2: "true" } } }
steps:
  - { at: 3s, put: { key: /a, value: "1", to: m1, api: v2 } }
  - { at: 4s, etcdctl: put a 1 }
  - { at: 5s, etcdctl: put a 2 }
  - { at: 6s, etcdctl: put a 3 }
  - { at: 7s, upgrade: { machine: m1, to: "3.6" } }
expect:
  - { by: 12s, on: m1, journal: "detected disallowed custom content" }
duration: 12s
