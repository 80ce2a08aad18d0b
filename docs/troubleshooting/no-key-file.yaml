title: TLS is configured without a certificate or key
description: "A listen URL has https://, but a -cert-file or -key-file flag is missing."
cluster: { size: 1, flags: ["--listen-peer-urls=https://10.10.10.1:2380", "--peer-cert-file=/etc/etcd/peer.crt"] }
expect:
  - { by: 10s, on: m1, journal: "KeyFile and CertFile" }
duration: 10s
