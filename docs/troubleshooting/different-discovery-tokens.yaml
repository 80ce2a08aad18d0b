title: Two machines wait under different discovery tokens
etcd-version: "3.6"
discovery: { token: prod, tokens: [other, fresh] }
cluster: { size: 2, bootstrap: discovery }
machines:
  - { name: m2, etcd: { flags: [--discovery-token=other] } }
steps:
  # Fix: no cluster has formed, so give all machines one new token.
  - { at: 8s, reboot: { machine: [m1, m2], flags: [--discovery-token=fresh] } }
  - { at: 15s, etcdctl: put orders 42 }
expect:
  - { at: 7s, leader: none, registry: [m1] }
  - { at: 17s, healthy: true, on: m2, store: { orders: "42" } }
duration: 17s
