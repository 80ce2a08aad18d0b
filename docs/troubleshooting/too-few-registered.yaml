title: Fewer machines have registered than the size of the token
etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery }
machines:
  - { name: m3, boot-at: never }
steps:
  # Fix: boot the missing machine, and leave the others running.
  - { at: 8s, boot: m3 }
  - { at: 14s, etcdctl: put orders 42 }
expect:
  - { at: 7s, leader: none, registry: [m1, m2] }
  - { at: 16s, healthy: true, on: m3, store: { orders: "42" } }
duration: 16s
