title: A watch starts in the past
etcd-version: "3.4"
cluster: 1
steps:
  - { at: 5s, etcdctl: put k 1 }
  - { at: 6s, etcdctl: watch k --rev=2 }
duration: 8s
