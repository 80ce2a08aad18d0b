title: A member is killed after its first append, before it has synced it
etcd-version: "3.6"
cluster: 1
allow-etcd-failure: true
steps:
  - { at: 0s, when: { kind: disk.step, step: wal-append }, crash: { machine: m1, disk: kept }, duration: 1s }
  - { at: 10s, audit: true }
duration: 90s
