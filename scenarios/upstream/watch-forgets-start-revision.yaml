title: A watcher gets an event from before its start revision after its member has received a snapshot
etcd-version: "3.4"
expected-failure: watch-forgets-start-revision
cluster: { size: 3, flags: [--snapshot-count=1] }
limits: { catch-up-entries: 1, inflight-messages: 1 }
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 9s, etcdctl: { run: watch k --rev=100, to: m3 } }
  - { at: 11s, pause: m3, duration: 4s }
  - { at: 11.5s, etcdctl: { run: put other 0, to: m1 } }
  - { at: 12s, etcdctl: { run: put other 1, to: m1 } }
  - { at: 13s, etcdctl: { run: put other 2, to: m1 } }
  - { at: 14s, etcdctl: { run: put other 3, to: m1 } }
  - { at: 19s, etcdctl: { run: put k 1, to: m1 } }
duration: 20s
