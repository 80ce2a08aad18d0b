title: A removed member is started with --force-new-cluster, while the cluster works
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 10s, etcdctl: { run: member remove $m3, to: m1 } }
  - { at: 12s, reboot: { machine: m3, flags: [--force-new-cluster] } }
  # Fix: m1 and m2 have a quorum. Take the flag away, and add m3 as a new member.
  - { at: 17s, stop: m3 }
  - { at: 18s, move-dir: { machine: m3, path: m3.etcd, new-path: m3.old } }
  - { at: 19s, etcdctl: { run: member add m3 --learner --peer-urls=http://10.10.10.3:2380, to: m1 } }
  - { at: 20s, boot: { machine: m3, flags: [--initial-cluster-state=existing] } }
  - { at: 26s, etcdctl: { run: member promote $m3, to: m1 } }
expect:
  - { by: 16s, on: m3, journal: "removed all voters" }
  # Before it panicked, m3 committed entries of its own, which the others never had.
  - { at: 28s, violated: committed-entries-durable }
  - { at: 28s, healthy: true, members: [m1, m2, m3], on: m3, store: { orders: "42" } }
duration: 28s
