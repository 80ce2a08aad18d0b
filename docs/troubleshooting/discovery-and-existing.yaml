title: An added member still has the discovery URL of the initial members
etcd-version: "3.5"
discovery: { size: 1 }
cluster: { size: 1, spares: 1, bootstrap: discovery }
steps:
  - { at: 5s, etcdctl: put orders 42 }
  - { at: 6s, etcdctl: member add m2 --learner --peer-urls=http://10.10.10.2:2380 }
  - { at: 7s, boot: { machine: m2, flags: [--initial-cluster-state=existing] } }
  # Fix: the list that "member add" has printed, instead of the discovery URL.
  - { at: 11s, reboot: { machine: m2, flags: [--discovery=, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=existing] } }
  - { at: 17s, etcdctl: { run: member promote $m2, to: m1 } }
expect:
  - { by: 10s, on: m2, journal: "discovery URL should not be set when joining" }
  - { at: 19s, healthy: true, on: m2, store: { orders: "42" } }
duration: 19s
