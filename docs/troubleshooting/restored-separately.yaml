title: A snapshot is restored on each member with a list that has only that member
etcd-version: "3.5"
cluster: 2
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, etcdctl: { run: snapshot save backup.db, from: m1 } }
  - { at: 6s, stop: [m1, m2] }
  - { at: 15s, etcdutl: { run: snapshot restore backup.db --data-dir=alone, from: m1 } }
  - { at: 15s, etcdutl: { run: snapshot restore backup.db --data-dir=alone, from: m2 } }
  - { at: 16s, boot: { machine: [m1, m2], flags: [--data-dir=alone] } }
  # Fix: restore again, with the list of all members.
  - { at: 22s, stop: [m1, m2] }
  - { at: 24s, etcdutl: { run: "snapshot restore backup.db --data-dir=together --name=m1 --initial-advertise-peer-urls=http://10.10.10.1:2380 --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", from: m1 } }
  - { at: 24s, etcdutl: { run: "snapshot restore backup.db --data-dir=together --name=m2 --initial-advertise-peer-urls=http://10.10.10.2:2380 --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", from: m2 } }
  - { at: 25s, boot: { machine: [m1, m2], flags: [--data-dir=together] } }
expect:
  - { at: 21s, leaders: [m1, m2] }
  - { at: 32s, healthy: true, members: [m1, m2], on: m2, store: { orders: "42" } }
duration: 32s
