title: The leader changes shortly before a lease would expire
etcd-version: "3.4"
cluster: 3
steps:
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 6s, etcdctl: lease grant 5, as: lease }
  - { at: 8s, partition: [[m1], [m2, m3]], duration: 4s }
duration: 22s
