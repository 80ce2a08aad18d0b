title: A client uses http:// on a port with TLS
etcd-version: "3.5"
cluster: { size: 1, flags: [--cert-file=server.crt, --key-file=server.key, --listen-client-urls=https://0.0.0.0:2379, --advertise-client-urls=https://10.10.10.1:2379] }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: { run: get orders --endpoints=http://10.10.10.1:2379, timeout: 1s }, as: refused }
  # Fix: use https://, and name the CA.
  - { at: 7s, etcdctl: get orders --endpoints=https://10.10.10.1:2379 --cacert=ca.crt }
expect:
  - { by: 6s, on: m1, journal: "first record does not look like a TLS handshake" }
  - { at: 6s, response: refused, exit-code: 1 }
  - { at: 8s, healthy: true, on: m1, store: { orders: "42" } }
duration: 8s
