title: After an interrupted restore, a healthy member answers with an old value
description: A cluster is restored from a backup, and the restore is killed on one machine. Does that member notice?
etcd-version: "3.7"
expected-failure: interrupted-restore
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
  - { at: 30s, etcdctl: { run: get owner, to: m3 }, as: read }
narration:
  - step: 1
    text: A cluster stores owner=old, and the operator saves a backup.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: The restore completes on m1 and m2. On m3, it is killed before its last step, which resets the index of the database.
    when: { kind: action.applied, action.kind: trigger }
  - step: 3
    text: All three start from the restored directories. The new log is short, but the database of m3 still has the index of the backup.
    when: { kind: machine.crashed, machine: m1 }
  - step: 4
    text: m3 takes each entry up to that index for one that it has applied, and so skips owner=new. Later writes take the log past the index.
    when: { kind: action.applied, action.id: step-9 }
  - step: 5
    text: m3 is healthy and has no alarm, but answers a linearizable read with the old value.
    when: { kind: etcdctl.started, id: read }
takeaway: If a restore does not exit with code 0, delete its directory and run it again.
duration: 31s
