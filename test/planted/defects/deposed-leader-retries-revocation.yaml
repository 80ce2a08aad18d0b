title: A lease expires on a leader that is cut off, and its successor renews it
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 6s, etcdctl: lease grant 10, as: lease }
  - { at: 15.8s, partition: [[m1], [m2, m3]], duration: 4s }
  - { at: 21s, etcdctl: { run: lease keep-alive --once $lease, to: m2 } }
duration: 26s
