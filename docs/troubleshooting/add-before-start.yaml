title: A second member is added before the first has started
etcd-version: "3.5"
cluster: { size: 2, spares: 2 }
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 8s, etcdctl: { run: member add m3 --peer-urls=http://10.10.10.3:2380, to: m1 } }
  - { at: 9s, etcdctl: { run: member add m4 --peer-urls=http://10.10.10.4:2380, to: m1 }, as: refused }
  # Fix: start each member before adding the next.
  - { at: 11s, boot: { machine: m3, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --initial-cluster-state=existing] } }
  - { at: 18s, join: m4 }
expect:
  - { at: 10s, response: refused, exit-code: 1, output: { contains: "not enough started members" } }
  - { at: 26s, healthy: true, on: m4, store: { orders: "42" } }
duration: 26s
