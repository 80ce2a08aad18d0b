title: The SRV records do not exist
description: "\"dig SRV _etcd-server._tcp.DOMAIN\" returns nothing."
etcd-version: "3.4"
cluster: { size: 3, bootstrap: dns, flags: [--discovery-srv=example.org] }
expect:
  - { by: 2s, journal: "error querying DNS SRV records" }
duration: 2s
