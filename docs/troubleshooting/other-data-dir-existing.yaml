title: A member with the state "existing" is started on the wrong directory
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 7s, reboot: { machine: m3, flags: [--data-dir=/var/lib/other, --initial-cluster-state=existing] } }
  # Fix: start it on the directory that it used last.
  - { at: 13s, reboot: { machine: m3, flags: [] } }
expect:
  - { by: 12s, on: m3, journal: "Was the raft log corrupted, truncated, or lost?" }
  - { at: 20s, healthy: true, on: m3, store: { orders: "42" } }
duration: 20s
