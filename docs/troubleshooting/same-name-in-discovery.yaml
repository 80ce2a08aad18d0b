title: Two machines registered with the same name
description: "Both have the same --name, or none."
etcd-version: "3.5"
discovery: { url: "http://10.10.10.200/6c007a14875d53d9bf0ef5a6fc0257c8", size: 2 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 3s, etcd: { flags: [--name=etcd, --listen-peer-urls=http://0.0.0.0:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --discovery=http://10.10.10.200/6c007a14875d53d9bf0ef5a6fc0257c8] } }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 3s, etcd: { flags: [--name=etcd, --listen-peer-urls=http://0.0.0.0:2380, --initial-advertise-peer-urls=http://10.10.10.2:2380, --discovery=http://10.10.10.200/6c007a14875d53d9bf0ef5a6fc0257c8] } }
expect:
  - { by: 10s, on: m2, journal: "duplicate name" }
duration: 10s
