title: A peer URL has http://, but the peer listens with TLS
description: "The scheme in --listen-peer-urls differs from the one in the member list."
cluster: { size: 2, flags: ["--listen-peer-urls=https://0.0.0.0:2380", --peer-auto-tls] }
expect:
  - { by: 10s, on: m1, journal: "first record does not look like a TLS handshake" }
  - { at: 10s, healthy: false }
duration: 10s
