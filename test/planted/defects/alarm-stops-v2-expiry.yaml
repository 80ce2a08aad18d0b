title: The TTL of a v2 key elapses under a NOSPACE alarm
etcd-version: "3.5"
cluster: { size: 1, flags: [--enable-v2, --quota-backend-bytes=1] }
steps:
  - { at: 5s, put: { key: /a, ttl: 5, api: v2 } }
  - { at: 6s, etcdctl: put /b 1, allow-failure: true }
duration: 70s
