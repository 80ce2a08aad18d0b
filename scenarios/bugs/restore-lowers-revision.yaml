title: The revision decreases when a member restarts after a compacted deletion
source: injected bug restore-lowers-revision
etcd-version: "3.4"
expected-failure: [kv-matches-model]
cluster: { size: 1, flags: [--snapshot-count=1] }
steps:
  - { at: 5s, etcdctl: put owner bob }
  - { at: 6s, etcdctl: del owner }
  - { at: 7s, etcdctl: compaction 3 }
  # A lease adds a log entry, which triggers a snapshot, without creating a revision.
  - { at: 8s, etcdctl: lease grant 60 }
  - { at: 9s, crash: m1, duration: 1s }
  - { at: 20s, etcdctl: put owner carol }
bugs:
  - restore-lowers-revision
duration: 22s
