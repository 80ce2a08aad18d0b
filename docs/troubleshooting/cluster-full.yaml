title: The discovery token has reached its size
description: "As many other machines as the token's size have registered, in this cluster or in an earlier one."
discovery: { token: t, size: 1 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, etcd: { flags: [--name=m1, --listen-peer-urls=http://0.0.0.0:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --discovery-token=t, --discovery-endpoints=http://10.10.10.200:2379] } }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 5s, etcd: { flags: [--name=m2, --listen-peer-urls=http://0.0.0.0:2380, --initial-advertise-peer-urls=http://10.10.10.2:2380, --discovery-token=t, --discovery-endpoints=http://10.10.10.200:2379] } }
expect:
  - { by: 12s, on: m2, journal: "cluster is full" }
duration: 12s
