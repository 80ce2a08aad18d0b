title: A put that names no lease detaches the key from its lease
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: lease grant 4, as: first }
  - { at: 5s, etcdctl: put owner alice --lease=$first }
  - { at: 6s, etcdctl: put owner bob }
  # Fix: attach the key again, and keep the lease when the value changes.
  - { at: 12s, etcdctl: lease grant 4, as: second }
  - { at: 13s, etcdctl: put owner bob --lease=$second }
  - { at: 14s, etcdctl: put owner carol --ignore-lease }
expect:
  - { at: 11s, on: m1, store: { owner: bob } }
  - { at: 19s, healthy: true, on: m1, store: { orders: "42", owner: null } }
duration: 19s
