title: A client remembers a revision from before a restore
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, etcdctl: snapshot save backup.db }
  - { at: 5s, etcdctl: put invoices 7 }
  - { at: 6s, stop: m1 }
  - { at: 8s, move-dir: { machine: m1, path: m1.etcd, new-path: m1.old } }
  - { at: 9s, etcdutl: { from: m1, run: "snapshot restore backup.db --data-dir=m1.etcd --name=m1 --initial-advertise-peer-urls=http://10.10.10.1:2380 --initial-cluster=m1=http://10.10.10.1:2380 --initial-cluster-token=restored" } }
  - { at: 10s, boot: m1 }
  - { at: 14s, etcdctl: get orders --rev=3, as: refused }
  # Fix: forget the revision, and read the current state. The write after the snapshot is gone.
  - { at: 16s, etcdctl: get orders }
expect:
  - { at: 15s, response: refused, exit-code: 1, output: { contains: "required revision is a future revision" } }
  - { at: 17s, healthy: true, on: m1, store: { orders: "42", invoices: null } }
duration: 17s
