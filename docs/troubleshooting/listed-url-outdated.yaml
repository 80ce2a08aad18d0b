title: A running member has moved to another peer URL, and the member list still has the old one
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--listen-peer-urls=http://10.10.10.1:2390] } }
  - { at: 10s, etcdctl: { run: member add m2 --learner --peer-urls=http://10.10.10.2:2380, to: m1 } }
  - { at: 11s, boot: { machine: m2, flags: ["--initial-cluster=m1=http://10.10.10.1:2390,m2=http://10.10.10.2:2380", --initial-cluster-state=existing] } }
  # Fix: update the entry of m1. No member is removed.
  - { at: 15s, etcdctl: { run: member update $m1 --peer-urls=http://10.10.10.1:2390, to: m1 } }
  - { at: 16s, reboot: m2 }
  - { at: 22s, etcdctl: { run: member promote $m2, to: m1 } }
expect:
  - { by: 14s, on: m2, journal: "no match found for existing member" }
  - { at: 24s, healthy: true, on: m2, store: { orders: "42" } }
duration: 24s
