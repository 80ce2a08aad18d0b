title: A member that is behind does not know the newest member
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 10s, slow-disk: { machine: m3, by: 8s, file: defrag } }
  - { at: 10s, etcdctl: { run: defrag --command-timeout=1m, to: m3 } }
  - { at: 11s, etcdctl: { run: put invoices 7, to: m1 } }
  - { at: 12s, join: { machine: m4, learner: true } }
  # Fix: wait until m3 has applied the change. m4 is in order, and can be promoted.
  - { at: 21s, promote: m4 }
expect:
  - { by: 18s, on: m3, journal: "failed to find remote peer in cluster" }
  - { never: { journal: { contains: failed to find remote peer } }, since: 20s }
  - { at: 25s, healthy: true, members: [m1, m2, m3, m4], on: m3, store: { orders: "42" } }
duration: 25s
