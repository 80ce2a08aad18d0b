title: The database of a killed member is restored, without its uncommitted batch
etcd-version: "3.6"
cluster: { size: 1, flags: [--backend-batch-interval=1h, --backend-batch-limit=2] }
steps:
  - { at: 5s, etcdctl: put /a 1 }
  - { at: 5.5s, etcdctl: put /b 1 }
  - { at: 6s, etcdctl: put /uncommitted 1 }
  - { at: 7s, kill: m1 }
  - { at: 7.5s, etcdutl: { run: "snapshot restore m1.etcd/member/snap/db --name=m1 --data-dir=/var/lib/restored --initial-cluster=m1=http://10.10.10.1:2380 --initial-advertise-peer-urls=http://10.10.10.1:2380 --skip-hash-check", from: m1 } }
  - { at: 8.5s, reboot: { machine: m1, flags: [--data-dir=/var/lib/restored] } }
  - { at: 15s, etcdctl: get / --prefix }
duration: 16s
