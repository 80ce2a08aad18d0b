title: The survivor crashed after applying a write, before its commit index was on disk
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 15s, etcdctl: put /a 1 }
  - { at: 16s, crash: [m1, m2, m3] }
  - { at: 20s, boot: { machine: m1, flags: [--force-new-cluster] } }
  - { at: 35s, join: { machine: m4, learner: true } }
duration: 50s
