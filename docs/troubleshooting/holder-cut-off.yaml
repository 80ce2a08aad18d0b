title: The holder of a lease is cut off for longer than its TTL
etcd-version: "3.5"
cluster: 1
hosts: [app]
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: lease grant 5, as: short }
  - { at: 5s, etcdctl: { run: lease keep-alive $short, from: app, to: m1 }, as: renewals }
  - { at: 6s, isolate: app, duration: 8s }
  # Fix: a new lease, whose TTL outlasts such an outage.
  - { at: 16s, etcdctl: lease grant 30, as: long }
  - { at: 17s, etcdctl: put owner alice --lease=$long }
  - { at: 17s, etcdctl: { run: lease keep-alive $long, from: app, to: m1 } }
  - { at: 22s, isolate: app, duration: 8s }
expect:
  - { by: 16s, response: renewals, output: { contains: expired or revoked } }
  - { at: 50s, healthy: true, on: m1, store: { orders: "42", owner: alice } }
duration: 50s
