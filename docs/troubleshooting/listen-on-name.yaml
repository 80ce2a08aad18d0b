title: A listen URL has a host name
description: "The message quotes a URL with a name instead of an IP address."
cluster: { size: 1, flags: ["--listen-peer-urls=http://m1.example.com:2380"] }
expect:
  - { by: 10s, on: m1, journal: "expected IP in URL for binding" }
duration: 10s
