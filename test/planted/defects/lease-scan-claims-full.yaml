title: Six leases expire together
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 6s, etcdctl: lease grant 5 }
  - { at: 6s, etcdctl: lease grant 5 }
  - { at: 6s, etcdctl: lease grant 5 }
  - { at: 6s, etcdctl: lease grant 5 }
  - { at: 6s, etcdctl: lease grant 5 }
  - { at: 6s, etcdctl: lease grant 5 }
duration: 18s
