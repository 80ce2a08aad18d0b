title: Restore a snapshot
description: A bad write is rolled back by restoring an earlier snapshot on all three members.
cluster: { size: 3, flags: [--data-dir=/var/lib/etcd] }
machines:
  - { name: m1, private-ipv4: 10.0.0.1 }
  - { name: m2, private-ipv4: 10.0.0.2 }
  - { name: m3, private-ipv4: 10.0.0.3 }
steps:
  - { at: 6s, etcdctl: { run: put orders 42, from: m1 } }
  - { at: 8s, etcdctl: { run: snapshot save backup.db, from: m1 } }
  - { at: 10s, etcdctl: { run: put orders 0, from: m1 } }
  # The steps from 20s on are the commands of restore-snapshot.md.
  - { at: 20s, stop: m1 }
  - { at: 22s, move-dir: { machine: m1, path: /var/lib/etcd, new-path: /var/lib/etcd.old } }
  - { at: 23s, stop: m2 }
  - { at: 25s, move-dir: { machine: m2, path: /var/lib/etcd, new-path: /var/lib/etcd.old } }
  - { at: 26s, stop: m3 }
  - { at: 28s, move-dir: { machine: m3, path: /var/lib/etcd, new-path: /var/lib/etcd.old } }
  - { at: 29s, etcdutl: { run: "snapshot restore backup.db --data-dir=/var/lib/etcd --name=m1 --initial-advertise-peer-urls=http://10.0.0.1:2380 --initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380 --initial-cluster-token=restored", from: m1 } }
  - { at: 30s, etcdutl: { run: "snapshot restore backup.db --data-dir=/var/lib/etcd --name=m2 --initial-advertise-peer-urls=http://10.0.0.2:2380 --initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380 --initial-cluster-token=restored", from: m2 } }
  - { at: 31s, etcdutl: { run: "snapshot restore backup.db --data-dir=/var/lib/etcd --name=m3 --initial-advertise-peer-urls=http://10.0.0.3:2380 --initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380 --initial-cluster-token=restored", from: m3 } }
  - { at: 32s, boot: m1 }
  - { at: 33s, boot: m2 }
  - { at: 34s, boot: m3 }
  - { at: 39s, etcdctl: { run: "endpoint health --cluster", from: m1 } }
expect:
  - { at: 40s, healthy: true, members: [m1, m2, m3] }
  - { at: 40s, store: { orders: "42" }, on: m1 }
  - { at: 40s, store: { orders: "42" }, on: m2 }
  - { at: 40s, store: { orders: "42" }, on: m3 }
duration: 40s
