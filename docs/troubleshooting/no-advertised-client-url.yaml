title: The client URL is not advertised
description: "--listen-client-urls is set, and --advertise-client-urls is not."
machines:
  - { name: m1, private-ipv4: 10.10.10.1, etcd: { flags: [--listen-client-urls=http://0.0.0.0:2379] } }
expect:
  - { by: 10s, on: m1, journal: "--advertise-client-urls is required" }
duration: 10s
