# Exempt without the defect: waiver
title: A lasting fault keeps the clients from a follower, but not its peers
allow-etcd-failure: true
cluster: 3
steps:
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 8s, partition: [[operator], [m2]] }
  - { at: 20s, audit: true }
duration: 40s
