title: A single member crashes after it has committed a lease
etcd-version: "3.6"
cluster: 1
steps:
  - { at: 5s, etcdctl: lease grant 600 }
  - { at: 6s, crash: m1, duration: 1s }
duration: 12s
