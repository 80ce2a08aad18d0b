title: A peer's host name does not resolve
description: "\"getent hosts NAME\" fails on the machine. It is normal while the other containers are still being created."
machines:
  - { name: m1, private-ipv4: 10.10.10.1, etcd: { flags: [--name=m1, --listen-peer-urls=http://0.0.0.0:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.256:2380"] } }
expect:
  - { by: 20s, on: m1, journal: "no such host" }
  - { at: 20s, healthy: false }
duration: 20s
