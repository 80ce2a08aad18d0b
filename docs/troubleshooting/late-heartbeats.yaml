title: The round trip is too long for the default timeouts of etcd 0.4
etcd-version: "0.4"
cluster: 3
steps:
  - { at: 8s, put: { key: /orders, value: "42" } }
  - { at: 10s, delay: { from: "*", to: "*", by: 110ms } }
  # Fix: raise both settings, on every member.
  - { at: 20s, reboot: { machine: [m1, m2, m3], flags: [-peer-heartbeat-interval=600, -peer-election-timeout=3000] } }
expect:
  - { by: 19s, since: 10s, journal: "heartbeat time out" }
  - { by: 19s, since: 10s, journal: "heartbeat near election timeout" }
  - { never: { journal: { contains: "warning: heartbeat" } }, since: 50s }
  - { at: 70s, healthy: true, on: m3, store: { /orders: "42" } }
duration: 70s
