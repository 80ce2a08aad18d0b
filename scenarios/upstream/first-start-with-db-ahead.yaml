title: After a failed first start, one of two members commits alone
etcd-version: "3.7"
expected-failure: first-start-with-db-ahead
cluster: { size: 1, spares: 1 }
steps:
  - { at: 0s, slow-disk: { machine: m1, file: wal, by: 300ms }, duration: 7s }
  - { at: 0s, when: { kind: disk.step, machine: m1, step: database-commit }, crash: { machine: m1, disk: unsynced-lost }, duration: 2s }
  - { at: 15s, join: m2 }
  - { at: 35s, partition: [[m1], [m2]] }
  - { at: 40s, etcdctl: { run: put owner m2, to: m2 }, as: write }
duration: 46s
