title: A forced start damages the WAL of a member whose database is ahead
etcd-version: "3.7"
expected-failure: forced-start-with-db-ahead
cluster: 3
steps:
  - { at: 6s, etcdctl: move-leader $m1 }
  - { at: 7s, slow-disk: { machine: m3, file: wal, by: 2s }, duration: 3s }
  - { at: 7s, etcdctl: { run: put k v, to: m1 }, repeat: 5, every: 100ms }
  - { at: 10s, crash: { machine: [m1, m2, m3], disk: unsynced-lost } }
  - { at: 11s, boot: { machine: m3, flags: [--force-new-cluster] } }
duration: 30s
