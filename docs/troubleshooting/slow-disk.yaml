title: The disk is too slow
description: "etcd_disk_wal_fsync_duration_seconds is high, and the log also says \"slow fdatasync\" or \"took too long\"."
cluster: 3
steps:
  - { at: 5s, slow-disk: { machine: leader, by: 600ms } }
  - { at: 6s, etcdctl: put a 1 }
  - { at: 8s, etcdctl: put a 2 }
expect:
  - { by: 15s, journal: "heartbeat on time" }
duration: 15s
