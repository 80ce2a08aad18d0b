title: The discovery service responds, but its own etcd is down
etcd-version: "3.5"
discovery: { service: public-2019 }
cluster: { size: 1, bootstrap: discovery, boot-at: 4s }
steps:
  - { at: 3s, discovery: storage-down, as: outage }
  # Fix: keep the token, and wait for the service. systemd starts etcd again.
  - { at: 9s, heal: outage }
  - { at: 20s, etcdctl: put orders 42 }
expect:
  - { by: 8s, on: m1, journal: "bad discovery endpoint" }
  - { at: 22s, healthy: true, on: m1, store: { orders: "42" } }
duration: 22s
