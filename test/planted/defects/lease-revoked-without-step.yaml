title: A client renews a lease once, and then asks for its TTL
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 6s, etcdctl: lease grant 5, as: lease }
  - { at: 7s, etcdctl: lease keep-alive --once $lease }
  - { at: 9s, etcdctl: lease timetolive $lease }
duration: 18s
