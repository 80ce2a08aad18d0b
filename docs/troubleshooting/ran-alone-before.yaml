title: A machine has run alone before it got the settings of the cluster
etcd-version: "3.5"
cluster: { size: 3, boot-at: [6s, 6s, 0s] }
machines:
  - { name: m3, etcd: { flags: [--initial-cluster=m3=http://10.10.10.3:2380] } }
steps:
  - { at: 5s, reboot: { machine: m3, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380"] } }
  - { at: 12s, etcdctl: { run: put orders 42, to: m1 } }
  # Fix: move the directory of its own cluster aside. It is already listed by the others.
  - { at: 14s, stop: m3 }
  - { at: 16s, move-dir: { machine: m3, path: m3.etcd, new-path: m3.old } }
  - { at: 17s, boot: m3 }
expect:
  - { by: 13s, on: m3, journal: "cluster ID mismatch" }
  - { at: 25s, healthy: true, members: [m1, m2, m3], on: m3, store: { orders: "42" } }
duration: 25s
