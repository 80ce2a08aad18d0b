title: Two machines advertise one peer URL, and overwrite each other's registration
etcd-version: "3.6"
discovery: { tokens: [second] }
cluster: { size: 2, bootstrap: discovery, flags: [--initial-advertise-peer-urls=http://localhost:2380] }
steps:
  # Fix: a peer URL for each member, and a new token.
  - { at: 11s, stop: [m1, m2] }
  - { at: 13s, boot: { machine: m1, flags: [--initial-advertise-peer-urls=http://10.10.10.1:2380, --discovery-token=second] } }
  - { at: 13s, boot: { machine: m2, flags: [--initial-advertise-peer-urls=http://10.10.10.2:2380, --discovery-token=second] } }
  - { at: 19s, etcdctl: put orders 42 }
expect:
  - { at: 10s, leader: none }
  - { at: 21s, healthy: true, on: m2, store: { orders: "42" } }
duration: 21s
