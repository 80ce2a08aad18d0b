title: A member returns to a leader that joined in its absence
etcd-version: "3.6"
cluster: { size: 3, flags: [--strict-reconfig-check=false] }
steps:
  - { at: 10s, stop: m3 }
  - { at: 15s, join: { machine: m4, learner: true } }
  - { at: 25s, promote: m4 }
  - { at: 32s, etcdctl: { run: move-leader $m4, to: [m1, m2] } }
  - { at: 35s, etcdctl: { run: put /a 1, to: m1 } }
  - { at: 36s, boot: m3 }
duration: 125s
