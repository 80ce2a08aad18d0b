title: A member restarts from a snapshot that is older than a removal
etcd-version: "3.6"
cluster: { size: 4, flags: [--snapshot-count=10] }
steps:
  - { at: 5s, etcdctl: put /a 1 }
  - { at: 6s, etcdctl: put /a 2 }
  - { at: 7s, etcdctl: put /a 3 }
  - { at: 15s, remove-member: m4 }
  - { at: 20s, crash: m4 }
  - { at: 22s, reboot: m2 }
duration: 30s
