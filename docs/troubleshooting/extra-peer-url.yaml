title: A member advertises a URL that --initial-cluster lacks
etcd-version: "3.5"
cluster: { size: 1, flags: ["--initial-advertise-peer-urls=http://10.10.10.1:2380,http://10.10.10.1:7001"] }
steps:
  # Fix: give the member one entry for each of its URLs.
  - { at: 5s, reboot: { machine: m1, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m1=http://10.10.10.1:7001", "--listen-peer-urls=http://10.10.10.1:2380,http://10.10.10.1:7001"] } }
  - { at: 11s, etcdctl: put orders 42 }
expect:
  - { by: 4s, on: m1, journal: "but missing from --initial-cluster" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
