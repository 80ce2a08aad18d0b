title: A member of an earlier cluster dials an address that a new cluster uses
etcd-version: "3.5"
cluster: 2
steps:
  - { at: 5s, crash: { machine: m1, disk: wiped } }
  - { at: 6s, boot: { machine: m1, flags: [--initial-cluster=m1=http://10.10.10.1:2380] } }
  - { at: 11s, etcdctl: { run: put orders 42, to: m1 } }
  # Fix: m1 is in order. Stop the member that was left over; here it then joins the new cluster.
  - { at: 13s, stop: m2 }
  - { at: 15s, join: m2 }
expect:
  - { by: 12s, on: m1, journal: "cluster ID mismatch" }
  - { at: 28s, healthy: true, on: m1, store: { orders: "42" } }
duration: 28s
