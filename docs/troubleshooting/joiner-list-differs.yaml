title: A joining member lists a member that has not been added yet
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: { run: member add m2 --learner --peer-urls=http://10.10.10.2:2380, to: m1 } }
  - { at: 5s, boot: { machine: m2, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --initial-cluster-state=existing] } }
  # Fix: use the list that "member add" printed.
  - { at: 8s, reboot: { machine: m2, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=existing] } }
  - { at: 14s, etcdctl: { run: member promote $m2, to: m1 } }
expect:
  - { by: 7s, on: m2, journal: "member count is unequal" }
  - { at: 16s, healthy: true, on: m2, store: { orders: "42" } }
duration: 16s
