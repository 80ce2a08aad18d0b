title: A flag has an invalid value
description: "The message quotes the value. A URL needs a scheme and a port."
cluster: { size: 1, flags: ["--listen-peer-urls=10.10.10.1:2380"] }
expect:
  - { by: 10s, on: m1, journal: "invalid value" }
duration: 10s
