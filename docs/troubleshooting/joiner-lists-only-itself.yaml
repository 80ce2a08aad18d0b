title: A joining member has no other member in --initial-cluster
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: member add m2 --learner --peer-urls=http://10.10.10.2:2380 }
  - { at: 5s, boot: { machine: m2, flags: [--initial-cluster=m2=http://10.10.10.2:2380, --initial-cluster-state=existing] } }
  # Fix: use the list that "member add" has printed.
  - { at: 9s, reboot: { machine: m2, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=existing] } }
  - { at: 15s, etcdctl: { run: member promote $m2, to: m1 } }
expect:
  - { by: 8s, on: m2, journal: "cannot fetch cluster info from peer urls" }
  - { at: 17s, healthy: true, on: m2, store: { orders: "42" } }
duration: 17s
