title: A client has an outdated password
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: user add root:secret }
  - { at: 4.5s, etcdctl: user grant-role root root }
  - { at: 5s, etcdctl: auth enable }
  - { at: 6s, etcdctl: get orders --user=root:outdated, as: refused }
  # Fix: use the current password.
  - { at: 8s, etcdctl: get orders --user=root:secret }
expect:
  - { at: 7s, response: refused, output: { contains: "invalid user ID or password" } }
  - { at: 9s, healthy: true, on: m1, store: { orders: "42" } }
duration: 9s
