title: A change of leader restarts the TTL of a lease
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: lease grant 10, as: lease }
  - { at: 6s, etcdctl: put owner alice --lease=$lease }
  - { at: 12s, reboot: leader }
  # Fix: revoke the lease, instead of waiting for it to expire.
  - { at: 19s, etcdctl: lease revoke $lease }
expect:
  - { at: 18s, on: m1, store: { owner: alice } }
  - { at: 20s, healthy: true, on: m1, store: { orders: "42", owner: null } }
duration: 20s
