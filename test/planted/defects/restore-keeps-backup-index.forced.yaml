# Fails: exit
title: A member is forced into a new cluster after a restore that was killed after its last step
etcd-version: "3.6"
allow-etcd-failure: true
cluster: { size: 3, spares: 1 }
steps:
  - { at: 6s, etcdctl: put k v, repeat: 10, every: 10ms }
  - { at: 7s, etcdctl: { run: snapshot save backup.db, to: m1 } }
  - { at: 8s, when: { kind: disk.step, machine: m3, step: restore-index }, kill: m3 }
  - { at: 9s, etcdutl: { from: m1, run: "snapshot restore backup.db --data-dir=/new --name=m1 --initial-advertise-peer-urls=http://10.10.10.1:2380 --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380" }, allow-failure: true }
  - { at: 9s, etcdutl: { from: m2, run: "snapshot restore backup.db --data-dir=/new --name=m2 --initial-advertise-peer-urls=http://10.10.10.2:2380 --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380" }, allow-failure: true }
  - { at: 9s, etcdutl: { from: m3, run: "snapshot restore backup.db --data-dir=/new --name=m3 --initial-advertise-peer-urls=http://10.10.10.3:2380 --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380" }, allow-failure: true }
  - { at: 10s, crash: [m1, m2, m3] }
  - { at: 11s, boot: { machine: m3, flags: [--data-dir=/new, --force-new-cluster] } }
duration: 16s
