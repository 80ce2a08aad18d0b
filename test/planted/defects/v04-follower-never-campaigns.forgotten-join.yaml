title: The members restart from snapshots that lack a join, and have a majority by either list
etcd-version: "0.4"
cluster: { size: 4, boot-at: [0s, 2s, 4s, 25s], flags: [-snapshot-count=40] }
steps:
  - { at: 30s, crash: m4 }
  - { at: 31s, reboot: [m1, m2, m3] }
duration: 90s
