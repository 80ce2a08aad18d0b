title: A lease that was renewed once expires after a fast-forward
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 6s, etcdctl: lease grant 600, as: lease }
  - { at: 7s, etcdctl: lease keep-alive --once $lease }
duration: 620s
