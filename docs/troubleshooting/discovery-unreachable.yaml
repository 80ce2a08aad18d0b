title: The discovery service is unreachable for two hours
etcd-version: "0.4"
cluster: { size: 1, bootstrap: discovery }
steps:
  - { at: 0s, discovery: refusing, as: outage }
  # Fix: make the service reachable. systemd keeps restarting etcd.
  - { at: 2h, heal: outage }
  - { at: 2h20s, put: { key: /orders, value: "42" } }
expect:
  - { by: 10s, on: m1, journal: "must register itself to discovery service as required" }
  - { at: 2h22s, healthy: true, on: m1, store: { /orders: "42" } }
duration: 2h22s
