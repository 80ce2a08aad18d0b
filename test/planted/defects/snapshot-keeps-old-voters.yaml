title: A follower learns of two new voters from a snapshot, takes its own, and restarts
etcd-version: "3.6"
limits: { catch-up-entries: 2 }
cluster: { size: 3, spares: 2, flags: [--snapshot-count=5, --max-learners=2, --strict-reconfig-check=false] }
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 10s, stop: m3, duration: 30s }
  - { at: 12s, join: { machine: [m4, m5], learner: true } }
  - { at: 25s, promote: [m4, m5] }
  - { at: 32s, workload: { for: 1s, to: [m1] } }
  - { at: 46s, workload: { for: 1s, to: [m1] } }
  - { at: 50s, reboot: m3 }
duration: 55s
