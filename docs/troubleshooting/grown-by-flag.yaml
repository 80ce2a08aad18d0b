title: A cluster of one was grown by editing --initial-cluster
etcd-version: "3.5"
cluster: { size: 1, spares: 2 }
steps:
  - { at: 3s, etcdctl: { run: put orders 42, to: m1 } }
  - { at: 4s, reboot: { machine: m1, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380"] } }
  - { at: 5s, boot: { machine: [m2, m3], flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --initial-cluster-state=new] } }
  # Fix: keep the cluster of m1, which has the data. `join` empties a machine and adds it.
  # The data of m2 and m3 is discarded, so they need no clean shutdown.
  - { at: 12s, crash: [m2, m3] }
  - { at: 20s, join: [m2, m3] }
expect:
  - { by: 11s, on: m1, journal: "cluster ID mismatch" }
  - { at: 11s, on: m1, members: [m1] }
  - { at: 40s, healthy: true, members: [m1, m2, m3], on: m3, store: { orders: "42" } }
duration: 40s
