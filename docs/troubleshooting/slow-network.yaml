title: The round trip takes longer than the election timeout allows
etcd-version: "3.5"
cluster: { size: 3, flags: [--heartbeat-interval=10, --election-timeout=50] }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, delay: { from: "*", to: "*", by: 150ms } }
  # Fix: a heartbeat interval of about one round trip, and an election timeout of ten.
  - { at: 10s, reboot: { machine: [m1, m2, m3], flags: [--heartbeat-interval=300, --election-timeout=3000] } }
expect:
  - { by: 9s, since: 4s, leader: none }
  - { always: { leader: any }, since: 30s }
  - { at: 40s, healthy: true, on: m1, store: { orders: "42" } }
duration: 40s
