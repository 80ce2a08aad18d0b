title: A Txn arrives at a member that is cut off while a read waits for a missing entry
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 9s, delay: { from: m3, to: m1, by: 400ms } }
  - { at: 9.8s, get: { key: /a, to: m3, from: operator, timeout: 5m }, allow-failure: true }
  - { at: 10s, put: { key: /a, to: m1 } }
  - { at: 10s, when: { kind: raft.appended }, drop-message: { from: m1, to: m3 } }
  - { at: 10.35s, partition: [[m1, m2], [m3]] }
  - { at: 11s, etcdctl: { run: txn, input: "\nput /b 1\n\n\n", to: m3, from: operator, timeout: 5m }, allow-failure: true }
duration: 70s
