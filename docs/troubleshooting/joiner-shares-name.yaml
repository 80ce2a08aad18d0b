title: A joining member has the name of an existing one
etcd-version: "3.5"
cluster: { size: 2, spares: 1 }
steps:
  - { at: 5s, etcdctl: put orders 42 }
  - { at: 10s, etcdctl: { run: member add m2 --learner --peer-urls=http://10.10.10.3:2380, to: m1 } }
  - { at: 11s, boot: { machine: m3, flags: [--name=m2, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m2=http://10.10.10.3:2380", --initial-cluster-state=existing] } }
  # Fix: the name in "member add" is not stored, so only the flags change.
  - { at: 14s, reboot: { machine: m3, flags: [--name=m3, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --initial-cluster-state=existing] } }
  - { at: 20s, etcdctl: { run: member promote $m3, to: m1 } }
expect:
  - { by: 13s, on: m3, journal: "member count is unequal" }
  - { at: 22s, healthy: true, on: m3, store: { orders: "42" } }
duration: 22s
