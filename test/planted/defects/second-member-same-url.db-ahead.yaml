# Exempt without the defect: first-start-with-db-ahead
title: After a failed first start, two learners are added with one URL
etcd-version: "3.7"
cluster: { size: 1, flags: [--max-learners=2] }
steps:
  - { at: 0s, slow-disk: { machine: m1, file: wal, by: 300ms }, duration: 7s }
  - { at: 0s, when: { kind: cluster.bootstrapped }, after: 200ms, crash: { machine: m1, disk: unsynced-lost }, duration: 2s }
  - { at: 15s, etcdctl: "member add a --learner --peer-urls=http://10.10.10.9:2380" }
  - { at: 17s, etcdctl: "member add b --learner --peer-urls=http://10.10.10.9:2380", as: second, allow-failure: true }
duration: 20s
