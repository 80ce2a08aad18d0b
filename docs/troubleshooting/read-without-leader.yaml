title: A member is cut off, and cannot have a read confirmed
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 7s, isolate: m3, as: cut }
  - { at: 7.1s, etcdctl: { run: get orders, to: m3, timeout: 10s }, allow-failure: true }
  # Fix: repair the network. The member reconnects and catches up by itself.
  - { at: 18s, heal: cut }
  - { at: 27s, etcdctl: { run: get orders, to: m3 } }
expect:
  - { by: 17s, on: m3, journal: "waiting for ReadIndex response took too long" }
  - { at: 28s, healthy: true, on: m3, store: { orders: "42" } }
duration: 28s
