title: A single member crashes after it has committed a write
etcd-version: "3.6"
cluster: 1
steps:
  - { at: 5s, etcdctl: put /a 1 }
  - { at: 6s, crash: m1, duration: 1s }
duration: 12s
