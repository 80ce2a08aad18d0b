title: A member was added with its client URL instead of its peer URL
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: member add m2 --learner --peer-urls=http://10.10.10.2:2379 }
  - { at: 5s, boot: { machine: m2, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=existing] } }
  # Fix: remove the wrong entry, and add the member again.
  - { at: 8s, etcdctl: member remove $m2 }
  - { at: 9s, etcdctl: { run: member add m2 --learner --peer-urls=http://10.10.10.2:2380, to: m1 } }
  - { at: 10s, reboot: m2 }
  - { at: 16s, etcdctl: { run: member promote $m2, to: m1 } }
expect:
  - { by: 7s, on: m2, journal: "error validating peerURLs" }
  - { at: 18s, healthy: true, on: m2, store: { orders: "42" } }
duration: 18s
