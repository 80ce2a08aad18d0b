title: A joining member is older than the cluster
etcd-version: "3.6"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: member add m2 --learner --peer-urls=http://10.10.10.2:2380 }
  - { at: 4s, upgrade: { machine: m2, to: "3.5" } }
  - { at: 5s, boot: { machine: m2, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=existing] } }
  # Fix: install the version of the cluster.
  - { at: 9s, upgrade: { machine: m2, to: "3.6" } }
  - { at: 10s, reboot: m2 }
  - { at: 16s, etcdctl: { run: member promote $m2, to: m1 } }
expect:
  - { by: 8s, on: m2, journal: "incompatible with current running cluster" }
  - { at: 18s, healthy: true, on: m2, store: { orders: "42" } }
duration: 18s
