title: A learner is started with --force-new-cluster, after the only voter was lost
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 8s, join: { machine: m2, learner: true } }
  - { at: 14s, crash: { machine: m1, disk: wiped } }
  - { at: 15s, reboot: { machine: m2, flags: [--force-new-cluster] } }
  # Fix: restore its database, which writes a new member list.
  - { at: 20s, etcdutl: { run: "snapshot restore m2.etcd/member/snap/db --skip-hash-check --name=m2 --data-dir=restored --initial-cluster=m2=http://10.10.10.2:2380 --initial-advertise-peer-urls=http://10.10.10.2:2380", from: m2 } }
  - { at: 21s, reboot: { machine: m2, flags: [--data-dir=restored] } }
  - { at: 26s, join: m1 }
expect:
  - { by: 19s, on: m2, journal: "removed all voters" }
  - { at: 38s, healthy: true, on: m2, store: { orders: "42" } }
duration: 38s
