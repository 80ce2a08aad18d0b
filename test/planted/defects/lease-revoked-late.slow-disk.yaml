title: A lease expires on a leader with a slow disk
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 6s, etcdctl: lease grant 5, as: lease }
  - { at: 9s, slow-disk: { machine: m1, by: 400ms }, duration: 10s }
  - { at: 10s, etcdctl: put /a 10 }
  - { at: 11s, etcdctl: put /a 11 }
  - { at: 12s, etcdctl: put /a 12 }
  - { at: 13s, etcdctl: put /a 13 }
  - { at: 14s, etcdctl: put /a 14 }
  - { at: 15s, etcdctl: put /a 15 }
duration: 22s
