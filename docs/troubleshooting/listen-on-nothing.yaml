title: A variable in a listen URL is empty
description: "The message quotes a URL without a host, such as http://:2380."
cluster: { size: 1, flags: ["--listen-peer-urls=http://:2380"] }
expect:
  - { by: 10s, on: m1, journal: "expected IP in URL for binding" }
duration: 10s
