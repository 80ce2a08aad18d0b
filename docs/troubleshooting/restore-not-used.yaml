title: A snapshot is restored to a directory that etcd does not use
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: { run: snapshot save backup.db, from: m1 } }
  - { at: 5s, etcdctl: del orders }
  - { at: 6s, etcdutl: { run: "snapshot restore backup.db --name=m1 --data-dir=restored --initial-cluster=m1=http://10.10.10.1:2380 --initial-advertise-peer-urls=http://10.10.10.1:2380", from: m1 } }
  - { at: 7s, reboot: m1 }
  # Fix: start etcd on the restored directory.
  - { at: 12s, reboot: { machine: m1, flags: [--data-dir=restored] } }
expect:
  - { at: 11s, on: m1, store: { orders: null } }
  - { at: 17s, healthy: true, on: m1, store: { orders: "42" } }
duration: 17s
