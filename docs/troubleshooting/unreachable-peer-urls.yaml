title: A new cluster is listed with peer URLs at which no member can be reached
etcd-version: "3.5"
cluster: { size: 2, flags: ["--initial-cluster=m1=http://172.17.0.1:2380,m2=http://172.17.0.2:2380"] }
machines:
  - { name: m1, etcd: { flags: [--initial-advertise-peer-urls=http://172.17.0.1:2380] } }
  - { name: m2, etcd: { flags: [--initial-advertise-peer-urls=http://172.17.0.2:2380] } }
steps:
  # Fix: the URLs are stored. There has never been a leader, so bootstrap again with the right ones.
  - { at: 16s, stop: [m1, m2] }
  - { at: 18s, wipe: [m1, m2] }
  - { at: 19s, boot: { machine: m1, flags: [--initial-advertise-peer-urls=http://10.10.10.1:2380, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380"] } }
  - { at: 19s, boot: { machine: m2, flags: [--initial-advertise-peer-urls=http://10.10.10.2:2380, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380"] } }
  - { at: 25s, etcdctl: put orders 42 }
expect:
  - { at: 15s, leader: none }
  - { at: 27s, healthy: true, on: m2, store: { orders: "42" } }
duration: 27s
