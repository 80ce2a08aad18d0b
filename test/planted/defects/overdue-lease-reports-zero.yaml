title: A client asks for the remaining time of a lease whose revocation waits for the disk
etcd-version: "3.4"
cluster: 1
steps:
  - { at: 3s, etcdctl: lease grant 3, as: lease }
  - { at: 4s, slow-disk: { machine: m1, file: wal, by: 8s }, duration: 5s }
  - { at: 8.5s, etcdctl: lease timetolive $lease }
duration: 20s
