title: A member registered before, and has no data to restart from
description: "The member was stopped while it waited for the others, or has lost its disk."
etcd-version: "3.4"
discovery: { url: "http://10.10.10.200/6c007a14875d53d9bf0ef5a6fc0257c8", size: 2 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 3s, etcd: { flags: [--name=m1, --listen-peer-urls=http://0.0.0.0:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --discovery=http://10.10.10.200/6c007a14875d53d9bf0ef5a6fc0257c8] } }
steps:
  - { at: 6s, reboot: m1 }
expect:
  - { by: 12s, on: m1, journal: "previously registered" }
duration: 12s
