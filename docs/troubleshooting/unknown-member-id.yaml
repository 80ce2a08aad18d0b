title: A command has an ID that is not in the member list
etcd-version: "3.5"
cluster: { size: 1, spares: 1 }
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: member add m2 --learner --peer-urls=http://10.10.10.2:2380 }
  - { at: 5s, etcdctl: member remove 8e9e05c52164694d, as: refused }
  # Fix: take the ID from the current member list.
  - { at: 7s, etcdctl: member remove $m2 }
expect:
  - { at: 6s, response: refused, exit-code: 1, output: { contains: "member not found" } }
  - { at: 9s, healthy: true, members: [m1], on: m1, store: { orders: "42" } }
duration: 9s
