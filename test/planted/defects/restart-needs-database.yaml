title: A member without a snapshot loses its database
etcd-version: "3.5"
cluster: 1
allow-etcd-failure: true
steps:
  - { at: 5s, etcdctl: put /a 1 }
  - { at: 6s, crash: m1 }
  - { at: 7s, wipe: { machine: m1, file: database } }
  - { at: 8s, boot: m1 }
duration: 14s
