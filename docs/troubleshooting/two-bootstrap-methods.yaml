title: Two ways to bootstrap are configured
description: "--initial-cluster is set together with a discovery flag or variable."
cluster: { size: 1, flags: ["--discovery-srv=example.com"] }
expect:
  - { by: 10s, on: m1, journal: "multiple discovery or bootstrap flags are set" }
duration: 10s
