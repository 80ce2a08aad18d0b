title: A single member crashes before it commits its last write
etcd-version: "3.6"
cluster: 1
steps:
  - { at: 5s, etcdctl: put /a 1 }
  - { at: 6s, slow-disk: { machine: m1, file: database, by: 2s }, duration: 1s }
  - { at: 6s, etcdctl: put /b 1 }
  - { at: 6.5s, crash: m1, duration: 1s }
duration: 12s
