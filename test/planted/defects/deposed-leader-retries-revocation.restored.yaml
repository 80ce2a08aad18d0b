title: A lease from a backup expires on a leader that is cut off, and its successor renews it
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 5s, etcdctl: lease grant 10, as: lease }
  - { at: 6s, etcdctl: { run: snapshot save backup.db, from: m1 } }
  - { at: 7s, etcdctl: lease keep-alive --once $lease }
  - { at: 8s, etcdutl: { run: "snapshot restore backup.db --name=m1 --data-dir=/var/lib/restored --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380 --initial-advertise-peer-urls=http://10.10.10.1:2380", from: m1 } }
  - { at: 8s, etcdutl: { run: "snapshot restore backup.db --name=m2 --data-dir=/var/lib/restored --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380 --initial-advertise-peer-urls=http://10.10.10.2:2380", from: m2 } }
  - { at: 8s, etcdutl: { run: "snapshot restore backup.db --name=m3 --data-dir=/var/lib/restored --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380 --initial-advertise-peer-urls=http://10.10.10.3:2380", from: m3 } }
  - { at: 9s, crash: [m1, m2, m3] }
  - { at: 10s, boot: { machine: m1, flags: [--data-dir=/var/lib/restored] } }
  - { at: 10s, boot: { machine: m2, flags: [--data-dir=/var/lib/restored] } }
  - { at: 10s, boot: { machine: m3, flags: [--data-dir=/var/lib/restored] } }
  - { at: 15s, etcdctl: move-leader $m1 }
  - { at: 16s, etcdctl: lease keep-alive --once $lease }
  - { at: 25.8s, partition: [[m1], [m2, m3]], duration: 4s }
  - { at: 31s, etcdctl: { run: lease keep-alive --once $lease, to: m2 } }
duration: 36s
