title: More leases expire together than the leader revokes at a time
etcd-version: "3.6"
limits: { pending-revokes: 1 }
cluster: 3
steps:
  - { at: 6s, etcdctl: lease grant 5 }
  - { at: 6s, etcdctl: lease grant 5 }
  - { at: 6s, etcdctl: lease grant 5 }
duration: 22s
