title: A member's data directory was replaced by an older copy
description: "A disk or a virtual machine was restored from a backup."
cluster: 3
steps:
  - { at: 5s, do: { backup-disk: m3 } }
  - { at: 6s, do: { etcdctl: put a 1 } }
  - { at: 7s, do: { etcdctl: put a 2 } }
  - { at: 8s, do: { crash: m3 } }
  - { at: 9s, do: { restore-disk: m3 } }
  - { at: 10s, do: { boot: m3 } }
expect:
  - { by: 18s, on: m3, journal: "is out of range" }
duration: 18s
