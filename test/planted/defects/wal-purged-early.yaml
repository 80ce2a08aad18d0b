title: A member that has its whole log loses its snapshots
etcd-version: "3.5"
cluster: { size: 1, flags: [--snapshot-count=5] }
allow-etcd-failure: true
steps:
  - { at: 5s, etcdctl: put /a 1, repeat: 10, every: 10ms }
  - { at: 6s, crash: m1 }
  - { at: 7s, wipe: { machine: m1, file: snapshot } }
  - { at: 8s, boot: m1 }
duration: 14s
