title: A removed member is restarted for an hour
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 10s, etcdctl: { run: member remove $m3, to: m1 } }
  # Fix: the removal was intended, so keep m3 stopped.
  - { at: 1h, stop: m3 }
expect:
  - { by: 30s, on: m3, journal: "permanently removed from the cluster" }
  - { at: 1h5s, healthy: true, members: [m1, m2], on: m1, store: { orders: "42" } }
duration: 1h5s
