title: Two members lose their disks and are restored, with the IDs that they had
etcd-version: "3.6"
cluster: 2
steps:
  - { at: 5s, etcdctl: put /a 1 }
  - { at: 6s, etcdctl: { run: snapshot save backup.db, from: m1 } }
  - { at: 7s, etcdctl: put /a 2 }
  - { at: 7.5s, wipe: [m1, m2] }
  - { at: 8s, etcdutl: { run: "snapshot restore backup.db --name=m1 --data-dir=/var/lib/restored --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380 --initial-advertise-peer-urls=http://10.10.10.1:2380", from: m1 } }
  - { at: 8s, etcdutl: { run: "snapshot restore backup.db --name=m2 --data-dir=/var/lib/restored --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380 --initial-advertise-peer-urls=http://10.10.10.2:2380", from: m2 } }
  - { at: 9s, crash: [m1, m2] }
  - { at: 10s, boot: { machine: m1, flags: [--data-dir=/var/lib/restored] } }
  - { at: 10s, boot: { machine: m2, flags: [--data-dir=/var/lib/restored] } }
duration: 120s
