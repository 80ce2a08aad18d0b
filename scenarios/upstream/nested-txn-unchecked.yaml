title: A user writes a forbidden key in a nested transaction
etcd-version: "3.4"
expected-failure: nested-txn-unchecked
cluster: 1
steps:
  - { at: 5s, workload: { for: 4s, clients: 4, mix: { auth: 1, txn: 6 } } }
duration: 15s
