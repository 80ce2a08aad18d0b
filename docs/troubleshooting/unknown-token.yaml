title: The discovery token does not exist
description: "The discovery service has no _config/size key for the token."
discovery: { token: t, size: 1 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, etcd: { flags: [--name=m1, --listen-peer-urls=http://0.0.0.0:2380, --initial-advertise-peer-urls=http://10.10.10.1:2380, --discovery-token=another-token, --discovery-endpoints=http://10.10.10.200:2379] } }
expect:
  - { by: 10s, on: m1, journal: "size key not found" }
duration: 10s
