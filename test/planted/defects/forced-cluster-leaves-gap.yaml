title: The database of the survivor is ahead of its commit index, but not of its log
etcd-version: "3.7"
cluster: 3
steps:
  - { at: 6s, etcdctl: move-leader $m1 }
  - { at: 7s, etcdctl: { run: put k v, to: m1 }, repeat: 5, every: 100ms }
  - { at: 10s, crash: { machine: [m1, m2, m3], disk: unsynced-lost } }
  - { at: 11s, boot: { machine: m3, flags: [--force-new-cluster] } }
duration: 16s
