title: No SRV record matches the member
description: "\"dig SRV _etcd-server._tcp.DOMAIN\" has no record with the host and port of --initial-advertise-peer-urls."
network:
  srv: { _etcd-server._tcp.example.com: [m1.example.com:2379] }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, names: [m1.example.com], etcd: { flags: [--name=m1, --discovery-srv=example.com, --initial-advertise-peer-urls=http://m1.example.com:2380] } }
expect:
  - { by: 10s, on: m1, journal: "cannot find local etcd member" }
duration: 10s
