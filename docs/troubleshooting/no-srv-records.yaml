title: The discovery domain has no SRV records
etcd-version: "3.5"
cluster: { size: 3, bootstrap: dns, flags: [--discovery-srv=example.org] }
steps:
  # Fix: name the domain that has the records.
  - { at: 5s, reboot: { machine: [m1, m2, m3], flags: [--discovery-srv=example.com] } }
  - { at: 11s, etcdctl: put orders 42 }
expect:
  - { by: 4s, on: [m1, m2, m3], journal: "error querying DNS SRV records" }
  - { at: 13s, healthy: true, on: [m1, m2, m3], store: { orders: "42" } }
duration: 13s
