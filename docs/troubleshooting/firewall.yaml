title: A firewall keeps a new member from the peer port
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, firewall: { to: m1, port: 2380, action: reject }, as: closed }
  - { at: 5s, etcdctl: { run: member add m2 --learner --peer-urls=http://10.10.10.2:2380, to: m1 } }
  - { at: 6s, boot: { machine: m2, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=existing] } }
  # Fix: open the port, and start the new member again.
  - { at: 9s, heal: closed }
  - { at: 10s, reboot: m2 }
  - { at: 16s, etcdctl: { run: member promote $m2, to: m1 } }
expect:
  - { by: 8s, on: m2, journal: "cannot fetch cluster info from peer urls" }
  - { at: 18s, healthy: true, on: m2, store: { orders: "42" } }
duration: 18s
