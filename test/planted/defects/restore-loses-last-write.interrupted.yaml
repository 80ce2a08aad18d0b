# Exempt without the defect: interrupted-restore
# Fails: raft-promises-kept
title: The restore of one member is interrupted
etcd-version: "3.7"
cluster: 3
steps:
  - { at: 6s, etcdctl: put owner old, repeat: 20, every: 10ms }
  - { at: 7s, etcdctl: { run: snapshot save backup.db, to: m1 } }
  - { at: 8s, etcdutl: { from: m1, run: "snapshot restore backup.db --data-dir=/new --name=m1 --initial-advertise-peer-urls=http://10.10.10.1:2380 --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380" } }
  - { at: 8s, etcdutl: { from: m2, run: "snapshot restore backup.db --data-dir=/new --name=m2 --initial-advertise-peer-urls=http://10.10.10.2:2380 --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380" } }
  - { at: 8s, when: { kind: disk.step, machine: m3, step: restore-members }, kill: m3 }
  - { at: 9s, etcdutl: { from: m3, run: "snapshot restore backup.db --data-dir=/new --name=m3 --initial-advertise-peer-urls=http://10.10.10.3:2380 --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380" }, allow-failure: true }
  - { at: 10s, crash: [m1, m2, m3] }
  - { at: 11s, boot: { machine: [m1, m2, m3], flags: [--data-dir=/new] } }
  - { at: 18s, etcdctl: { run: put owner new, to: m1 } }
  - { at: 19s, etcdctl: { run: put other 1, to: m1 }, repeat: 30, every: 10ms }
  - { at: 30s, etcdctl: { run: get owner, to: m3 } }
duration: 31s
