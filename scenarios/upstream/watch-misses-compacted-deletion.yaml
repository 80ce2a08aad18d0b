title: A watch from the compacted revision misses the deletion there
etcd-version: "3.4"
expected-failure: watch-misses-compacted-deletion
cluster: 1
steps:
  - { at: 5s, etcdctl: put k 1 }
  - { at: 6s, etcdctl: del k }
  - { at: 7s, etcdctl: put k 2 }
  - { at: 8s, etcdctl: compaction 3 }
  - { at: 9s, etcdctl: watch k --rev=3 }
duration: 11s
