title: The database file of a member is restored like a snapshot
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, stop: m1 }
  - { at: 5s, etcdutl: { run: snapshot restore m1.etcd/member/snap/db --data-dir=first, from: m1 }, as: refused }
  # Fix: such a file never has a hash, so skip the check, and restore to a new directory.
  - { at: 7s, etcdutl: { run: "snapshot restore m1.etcd/member/snap/db --skip-hash-check --name=m1 --data-dir=restored --initial-cluster=m1=http://10.10.10.1:2380 --initial-advertise-peer-urls=http://10.10.10.1:2380", from: m1 } }
  - { at: 8s, boot: { machine: m1, flags: [--data-dir=restored] } }
expect:
  - { at: 6s, response: refused, exit-code: 1, output: { contains: "snapshot missing hash" } }
  - { at: 14s, healthy: true, on: m1, store: { orders: "42" } }
duration: 14s
