title: A member's data directory was replaced by an older copy
description: "A disk or a virtual machine was restored from a backup."
cluster: 3
steps:
  - { at: 5s, backup-disk: m3 }
  - { at: 6s, etcdctl: put a 1 }
  - { at: 7s, etcdctl: put a 2 }
  - { at: 8s, crash: m3 }
  - { at: 9s, restore-disk: m3 }
  - { at: 10s, boot: m3 }
expect:
  - { by: 18s, on: m3, journal: "is out of range" }
duration: 18s
