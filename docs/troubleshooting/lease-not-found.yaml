title: A client uses a lease that it has not kept alive
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: lease grant 2, as: old }
  - { at: 8s, etcdctl: put owner alice --lease=$old, as: refused }
  # Fix: grant a new lease, and keep it alive.
  - { at: 10s, etcdctl: lease grant 2, as: new }
  - { at: 10.5s, etcdctl: lease keep-alive $new }
  - { at: 15s, etcdctl: put owner alice --lease=$new }
expect:
  - { at: 9s, response: refused, exit-code: 1, output: { contains: "requested lease not found" } }
  - { at: 16s, healthy: true, on: m1, store: { orders: "42", owner: alice } }
duration: 16s
