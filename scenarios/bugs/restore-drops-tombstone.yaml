title: A watcher misses the deletion at the compacted revision after a restart
source: injected bug restore-drops-tombstone
etcd-version: "3.6"
expected-failure: [watch-reliable]
cluster: { size: 1, flags: [--snapshot-count=1] }
steps:
  - { at: 5s, etcdctl: put owner bob }
  - { at: 6s, etcdctl: del owner }
  - { at: 7s, etcdctl: compaction 3 }
  # A lease adds a log entry, which triggers a snapshot, without creating a revision.
  - { at: 8s, etcdctl: lease grant 60 }
  - { at: 9s, crash: m1, duration: 1s }
  - { at: 20s, etcdctl: watch owner --rev=3 }
  - { at: 21s, etcdctl: put owner carol }
bugs:
  - restore-drops-tombstone
duration: 22s
