title: No SRV record matches the member
description: "\"dig SRV _etcd-server._tcp.DOMAIN\" has no record with the host and port of --initial-advertise-peer-urls."
network:
  srv: { _etcd-server._tcp.example.com: [m1.example.com:2379] }
cluster: { size: 1, bootstrap: dns }
expect:
  - { by: 10s, on: m1, journal: "cannot find local etcd member" }
duration: 10s
