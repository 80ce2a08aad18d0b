title: No SRV record matches the peer URL of the member
etcd-version: "3.5"
cluster: { size: 1, bootstrap: dns, flags: [--initial-advertise-peer-urls=http://m1.example.com:7001] }
steps:
  # Fix: advertise the host and port of the record.
  - { at: 5s, reboot: { machine: m1, flags: [--initial-advertise-peer-urls=http://m1.example.com:2380] } }
  - { at: 11s, etcdctl: put orders 42 }
expect:
  - { by: 4s, on: m1, journal: "cannot find local etcd member" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
