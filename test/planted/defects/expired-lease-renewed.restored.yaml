title: A keep-alive arrives on a restored cluster while its lease is being revoked
etcd-version: "3.6"
cluster: 1
steps:
  - { at: 5s, etcdctl: put /a 1 }
  - { at: 6s, etcdctl: { run: snapshot save backup.db, from: m1 } }
  - { at: 8s, etcdutl: { run: "snapshot restore backup.db --name=m1 --data-dir=/var/lib/restored --initial-cluster=m1=http://10.10.10.1:2380 --initial-advertise-peer-urls=http://10.10.10.1:2380", from: m1 } }
  - { at: 9s, reboot: { machine: m1, flags: [--data-dir=/var/lib/restored] } }
  - { at: 20s, etcdctl: lease grant 5, as: lease }
  - { at: 21s, etcdctl: put /lock me --lease=$lease }
  - { at: 24s, slow-disk: { machine: m1, by: 400ms, file: wal }, duration: 3s }
  - { at: 24s, when: { kind: lease.expired }, after: 50ms, etcdctl: { run: lease keep-alive --once $lease, to: m1 }, as: renew, allow-failure: true }
duration: 30s
