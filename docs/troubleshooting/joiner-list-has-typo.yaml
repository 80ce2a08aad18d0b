title: A joining member has a wrong URL for one of the running members
etcd-version: "3.5"
cluster: { size: 2, spares: 1 }
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 10s, etcdctl: { run: member add m3 --learner --peer-urls=http://10.10.10.3:2380, to: m1 } }
  - { at: 11s, boot: { machine: m3, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2379,m3=http://10.10.10.3:2380", --initial-cluster-state=existing] } }
  # Fix: use the list that "member add" has printed.
  - { at: 15s, reboot: { machine: m3, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --initial-cluster-state=existing] } }
  - { at: 21s, etcdctl: { run: member promote $m3, to: m1 } }
expect:
  - { by: 14s, on: m3, journal: "no match found for existing member" }
  - { at: 23s, healthy: true, on: m3, store: { orders: "42" } }
duration: 23s
