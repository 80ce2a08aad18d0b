title: A lease expires in an idle cluster
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 6s, etcdctl: lease grant 5, as: lease }
duration: 22s
