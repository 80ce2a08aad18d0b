title: A hundred leases of five seconds expire together
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 6s, etcdctl: lease grant 5, repeat: 100, every: 1ms }
duration: 16s
