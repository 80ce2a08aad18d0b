title: A member listens with TLS, but is listed with http://
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, reboot: { machine: m3, flags: [--listen-peer-urls=https://0.0.0.0:2380, --peer-cert-file=peer.crt, --peer-key-file=peer.key] } }
  # Fix: listen with the scheme that the member list has.
  - { at: 11s, reboot: { machine: m3, flags: [--listen-peer-urls=http://0.0.0.0:2380] } }
expect:
  - { by: 10s, on: m3, journal: "first record does not look like a TLS handshake" }
  - { never: { journal: { contains: TLS handshake } }, since: 15s }
  - { at: 20s, healthy: true, on: m3, store: { orders: "42" } }
duration: 20s
