title: A follower acknowledges log entries before fsync
source: injected bug ack-before-fsync
etcd-version: "3.4"
expected-failure: [exit, event, raft-promises-kept]
cluster: 3
steps:
  - { at: 8s, select: { role: follower, as: slow } }
  - { at: 8s, slow-disk: { machine: slow, by: 800ms }, duration: 2s }
  - { at: 8s, etcdctl: { run: put owner bob, to: leader } }
  - { at: 8.2s, crash: { machine: slow, disk: unsynced-lost }, duration: 300ms }
bugs:
  - ack-before-fsync
expect:
  - { at: 13s, event: { kind: process.exited, program: etcd, code: 2 }, count: 0 }
duration: 13s
