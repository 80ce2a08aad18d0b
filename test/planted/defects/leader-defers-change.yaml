title: Two learners are added through a follower
etcd-version: "3.6"
cluster: { size: 3, flags: [--max-learners=2] }
steps:
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 12s, etcdctl: { run: "member add m4 --learner --peer-urls=http://10.10.10.4:2380", to: m2 } }
  - { at: 13s, etcdctl: { run: "member add m5 --learner --peer-urls=http://10.10.10.5:2380", to: m2 } }
  - { at: 14s, etcdctl: put /a 1 }
duration: 16s
