title: A member advertises a URL that is not listed
description: "--initial-advertise-peer-urls has more URLs than the member's entries in --initial-cluster."
cluster: { size: 1, flags: ["--initial-advertise-peer-urls=http://10.10.10.1:2380,http://10.10.10.1:7001"] }
expect:
  - { by: 10s, on: m1, journal: "but missing from --initial-cluster" }
duration: 10s
