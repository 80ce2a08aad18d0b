title: The only directory that is left is that of a removed member
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 10s, etcdctl: { run: member remove $m3, to: m1 } }
  - { at: 11s, etcdctl: { run: put invoices 7, to: m1 } }
  - { at: 12s, crash: { machine: [m1, m2], disk: wiped } }
  - { at: 13s, reboot: { machine: m3, flags: [--force-new-cluster] } }
  # Fix: restore its database, which writes a new member list. The writes since the removal are lost.
  - { at: 18s, etcdutl: { run: "snapshot restore m3.etcd/member/snap/db --skip-hash-check --name=m3 --data-dir=restored --initial-cluster=m3=http://10.10.10.3:2380 --initial-advertise-peer-urls=http://10.10.10.3:2380", from: m3 } }
  - { at: 19s, reboot: { machine: m3, flags: [--data-dir=restored] } }
  - { at: 24s, join: [m1, m2] }
expect:
  - { by: 17s, on: m3, journal: "removed all voters" }
  - { at: 55s, healthy: true, on: m3, store: { orders: "42", invoices: null } }
duration: 55s
