title: A deposed leader with a stalled disk revokes a lease that is being renewed
etcd-version: "3.4"
expected-failure: stalled-leader-keeps-leases
cluster: 3
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 9s, curl: { url: "http://10.10.10.2:2379/v3/lease/grant", method: POST, body: '{"ID":1,"TTL":6}' } }
  - { at: 9.5s, etcdctl: put k v --lease=1 }
  - { at: 10s, slow-disk: { machine: m1, by: 12s }, duration: 1s }
  - { at: 10.1s, etcdctl: { run: put x 1, to: m1 }, allow-failure: true }
  - { at: 14s, etcdctl: { run: lease keep-alive 1, to: m2 } }
duration: 30s
