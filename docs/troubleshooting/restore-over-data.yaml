title: A snapshot is restored to the directory that the member uses
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: { run: snapshot save backup.db, from: m1 } }
  - { at: 5s, etcdutl: { run: snapshot restore backup.db --data-dir=m1.etcd, from: m1 }, as: refused }
  # Fix: restore to a new directory, and start etcd on that one.
  - { at: 7s, etcdutl: { run: "snapshot restore backup.db --name=m1 --data-dir=restored --initial-cluster=m1=http://10.10.10.1:2380 --initial-advertise-peer-urls=http://10.10.10.1:2380", from: m1 } }
  - { at: 8s, reboot: { machine: m1, flags: [--data-dir=restored] } }
expect:
  - { at: 6s, response: refused, exit-code: 1, output: { contains: "not empty or could not be read" } }
  - { at: 14s, healthy: true, on: m1, store: { orders: "42" } }
duration: 14s
