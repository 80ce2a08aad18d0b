title: A member starts on a restored backup that has a lease
etcd-version: "3.6"
cluster: 1
steps:
  - { at: 5s, etcdctl: put /a 1 }
  - { at: 5.5s, etcdctl: lease grant 600 }
  - { at: 6s, etcdctl: { run: snapshot save backup.db, from: m1 } }
  - { at: 8s, etcdutl: { run: "snapshot restore backup.db --name=m1 --data-dir=/var/lib/restored --initial-cluster=m1=http://10.10.10.1:2380 --initial-advertise-peer-urls=http://10.10.10.1:2380", from: m1 } }
  - { at: 9s, reboot: { machine: m1, flags: [--data-dir=/var/lib/restored] } }
duration: 15s
