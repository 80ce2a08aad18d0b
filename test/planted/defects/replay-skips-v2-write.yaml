title: A member restarts after a v2 write and a v3 write
etcd-version: "3.5"
cluster: { size: 3, flags: [--enable-v2] }
steps:
  - { at: 5s, put: { key: /a, to: m1, api: v2 } }
  - { at: 6s, etcdctl: put /b 1 }
  - { at: 7s, crash: m2, duration: 1s }
duration: 12s
