title: A watched key is deleted, and that revision is compacted at once
etcd-version: "3.4"
cluster: 1
steps:
  - { at: 5s, etcdctl: watch k }
  - { at: 6s, etcdctl: put k 1 }
  - { at: 7s, etcdctl: del k }
  - { at: 7.1s, etcdctl: compaction 3 }
  - { at: 8s, etcdctl: put k 2 }
duration: 10s
