title: A lock is lost with the lease that the server created for it
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  # "am9i" is "job" in base64. The request names no lease.
  - { at: 5s, curl: { url: "http://10.10.10.1:2379/v3/lock/lock", method: POST, body: '{"name": "am9i"}' } }
  - { at: 6s, curl: { url: "http://10.10.10.1:2379/v3/lock/lock", method: POST, body: '{"name": "am9i"}', timeout: 70s }, as: intruder }
  # Fix: lock with a lease of your own, and keep it alive, as "etcdctl lock" does.
  - { at: 70s, etcdctl: lock report --ttl=10 }
  - { at: 71s, etcdctl: lock report --ttl=10, as: waiter, allow-failure: true }
expect:
  - { by: 68s, since: 64s, response: intruder, status: 200 }
  - { never: { event: { kind: etcdctl.output, id: waiter } } }
  - { at: 140s, healthy: true, on: m1, store: { orders: "42" } }
duration: 140s
