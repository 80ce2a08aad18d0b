title: The member requires a client certificate, and the client has none
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--listen-client-urls=https://0.0.0.0:2379, --advertise-client-urls=https://10.10.10.1:2379, --cert-file=server.crt, --key-file=server.key, --trusted-ca-file=ca.crt, --client-cert-auth] } }
  - { at: 8s, etcdctl: get orders --endpoints=https://10.10.10.1:2379 --cacert=ca.crt, allow-failure: true }
  # Fix: present a certificate that the member's CA has signed.
  - { at: 14s, etcdctl: get orders --endpoints=https://10.10.10.1:2379 --cacert=ca.crt --cert=client.crt --key=client.key }
expect:
  - { by: 13s, on: m1, journal: "client didn't provide a certificate" }
  - { at: 15s, healthy: true, on: m1, store: { orders: "42" } }
duration: 15s
