title: A machine joins a member that has passed the index of its interrupted restore
etcd-version: "3.6"
allow-etcd-failure: true
cluster: { size: 1, spares: 1 }
steps:
  - { at: 6s, etcdctl: put k v, repeat: 2, every: 10ms }
  - { at: 7s, etcdctl: { run: snapshot save backup.db, to: m1 } }
  - { at: 8s, when: { kind: disk.step, machine: m1, step: restore-members }, kill: m1 }
  - { at: 9s, etcdutl: { from: m1, run: "snapshot restore backup.db --data-dir=/new --name=m1 --initial-advertise-peer-urls=http://10.10.10.1:2380 --initial-cluster=m1=http://10.10.10.1:2380" }, allow-failure: true }
  - { at: 10s, crash: [m1] }
  - { at: 11s, boot: { machine: m1, flags: [--data-dir=/new] } }
  - { at: 60s, join: { machine: m2, timeout: 5s }, allow-failure: true }
  - { at: 66s, audit: true }
expect:
  - { at: 72s, members: [m1, m2] }
duration: 72s
