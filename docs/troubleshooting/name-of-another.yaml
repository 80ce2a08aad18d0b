title: A member has the name of another one
description: "The URL that the message quotes from --initial-cluster belongs to another machine."
machines:
  - { name: m1, private-ipv4: 10.10.10.1, etcd: { flags: [--name=m1, --listen-peer-urls=http://0.0.0.0:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380"] } }
  - { name: m2, private-ipv4: 10.10.10.2, etcd: { flags: [--name=m1, --listen-peer-urls=http://0.0.0.0:2380, --initial-advertise-peer-urls=http://10.10.10.2:2380, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380"] } }
expect:
  - { by: 10s, on: m2, journal: "but missing from --initial-advertise-peer-urls" }
duration: 10s
