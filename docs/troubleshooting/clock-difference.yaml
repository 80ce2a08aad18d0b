title: The clock of one member is ten seconds ahead
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 0s, clock-skew: { machine: m3, by: 10s }, as: ahead }
  - { at: 4s, etcdctl: put orders 42 }
  # Fix: correct the clock. etcd needs no restart.
  - { at: 40s, heal: ahead }
expect:
  - { by: 39s, on: m3, journal: "prober found high clock drift" }
  - { never: { journal: { contains: clock drift } }, since: 45s }
  - { at: 80s, healthy: true, on: m3, store: { orders: "42" } }
duration: 80s
