title: A waiter whose lease was revoked gets the lock
etcd-version: "3.4"
expected-failure: lock-without-lease
cluster: 1
steps:
  - { at: 5s, curl: { url: "http://10.10.10.1:2379/v3/lease/grant", method: POST, body: '{"ID":1,"TTL":60}' } }
  - { at: 5s, curl: { url: "http://10.10.10.1:2379/v3/lease/grant", method: POST, body: '{"ID":2,"TTL":60}' } }
  - { at: 6s, curl: { url: "http://10.10.10.1:2379/v3/lock/lock", method: POST, body: '{"name":"aw==","lease":1}' } }
  - { at: 7s, curl: { url: "http://10.10.10.1:2379/v3/lock/lock", method: POST, body: '{"name":"aw==","lease":2}' }, allow-failure: true }
  - { at: 8s, etcdctl: lease revoke 2 }
  - { at: 9s, etcdctl: lease revoke 1 }
duration: 10s
