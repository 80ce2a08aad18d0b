title: The members listen for peers only on loopback
description: "--listen-peer-urls is not set, and the log also says \"connection refused\"."
cluster: { size: 2, flags: ["--listen-peer-urls=http://localhost:2380"] }
expect:
  - { by: 15s, on: m1, journal: "failed to publish" }
  - { at: 15s, healthy: false }
duration: 15s
