title: The log of the only member is damaged
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 5s, stop: m1 }
  - { at: 7s, corrupt-disk: m1 }
  - { at: 8s, boot: m1 }
  # Fix: restore the member's own database, which does not need the log.
  - { at: 12s, stop: m1 }
  - { at: 13s, move-dir: { machine: m1, path: m1.etcd, new-path: m1.old } }
  - { at: 14s, etcdutl: { from: m1, run: "snapshot restore m1.old/member/snap/db --skip-hash-check --data-dir=m1.etcd --name=m1 --initial-advertise-peer-urls=http://10.10.10.1:2380 --initial-cluster=m1=http://10.10.10.1:2380 --initial-cluster-token=restored" } }
  - { at: 15s, boot: m1 }
expect:
  - { by: 11s, on: m1, journal: "crc mismatch" }
  - { at: 20s, healthy: true, on: m1, store: { orders: "42" } }
duration: 20s
