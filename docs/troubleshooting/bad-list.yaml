title: --initial-cluster cannot be parsed
description: "An entry is not of the form NAME=http://HOST:PORT, or the value contains literal quotes."
cluster: { size: 1, flags: ["--initial-cluster=m1=10.10.10.1:2380"] }
expect:
  - { by: 10s, on: m1, journal: "error setting up initial cluster" }
duration: 10s
