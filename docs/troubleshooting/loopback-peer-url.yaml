title: The first member is listed at a loopback address, and a voter is added
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: member update $m1 --peer-urls=http://localhost:2380 }
  - { at: 5s, etcdctl: member add m2 --peer-urls=http://10.10.10.2:2380 }
  - { at: 6s, boot: { machine: m2, flags: ["--initial-cluster=m1=http://localhost:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=existing] } }
  # Fix: m2 never joined, so m1 has every write. Make it a cluster of one again, and correct its URL.
  - { at: 10s, stop: [m1, m2] }
  - { at: 12s, copy-dir: { machine: m1, path: m1.etcd, new-path: m1.copy } }
  - { at: 13s, boot: { machine: m1, flags: [--force-new-cluster] } }
  - { at: 18s, etcdctl: { run: member update $m1 --peer-urls=http://10.10.10.1:2380, to: m1 } }
  - { at: 19s, reboot: { machine: m1, flags: [] } }
  - { at: 24s, join: m2 }
expect:
  - { by: 9s, on: m2, journal: "cannot fetch cluster info from peer urls" }
  - { at: 9.5s, leader: none }
  - { at: 40s, healthy: true, on: m2, store: { orders: "42" } }
duration: 40s
