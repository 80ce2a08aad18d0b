title: A transaction with a compacted read fails, but two members apply it
etcd-version: "3.6"
expected-failure: txn-read-splits-members
cluster: 3
steps:
  - { at: 8s, etcdctl: put k 1 }
  - { at: 9s, etcdctl: put k old }
  - { at: 10s, etcdctl: compaction 3 }
  - { at: 11s, etcdctl: { run: txn, to: m1, input: "\nput k new\nget k --rev=2\n\n\n" }, allow-failure: true }
duration: 12s
