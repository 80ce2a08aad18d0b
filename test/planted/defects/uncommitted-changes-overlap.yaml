title: Two learners are added at once while the leader's database hangs
etcd-version: "3.6"
cluster: { size: 3, flags: [--max-learners=2] }
steps:
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 10s, slow-disk: { machine: m1, by: 3s, file: database }, duration: 2s }
  - { at: 11s, etcdctl: { run: put /a 1, to: m2 } }
  - { at: 11.5s, etcdctl: { run: put /a 2, to: m2 } }
  - { at: 11.9s, slow-disk: { machine: [m2, m3], by: 200ms, file: wal }, duration: 200ms }
  - { at: 12s, etcdctl: { run: "member add m4 --learner --peer-urls=http://10.10.10.4:2380", to: m2 }, allow-failure: true }
  - { at: 12s, etcdctl: { run: "member add m5 --learner --peer-urls=http://10.10.10.5:2380", to: m2 }, allow-failure: true }
duration: 22s
