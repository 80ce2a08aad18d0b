title: A user's role does not cover a key
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: user add root:secret }
  - { at: 4.5s, etcdctl: user grant-role root root }
  - { at: 5s, etcdctl: user add app:secret }
  - { at: 6s, etcdctl: auth enable }
  - { at: 7s, etcdctl: get orders --user=app:secret, as: refused }
  # Fix: grant the user a role that may read the key.
  - { at: 9s, etcdctl: role add reader --user=root:secret }
  - { at: 10s, etcdctl: role grant-permission reader read orders --user=root:secret }
  - { at: 11s, etcdctl: user grant-role app reader --user=root:secret }
  - { at: 12s, etcdctl: get orders --user=app:secret }
expect:
  - { at: 8s, response: refused, exit-code: 1, output: { contains: "permission denied" } }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
