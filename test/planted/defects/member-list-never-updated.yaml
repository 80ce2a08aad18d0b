title: A member of 3.5 is replaced through a follower that has applied its removal
etcd-version: "3.5"
seed: "2"
allow-etcd-failure: true
cluster: 3
steps:
  - { at: 12s, slow-disk: { machine: leader, by: 20s, file: defrag }, duration: 20s }
  - { at: 12s, etcdctl: { run: defrag, to: leader, timeout: 30s } }
  - { at: 12.1s, put: { key: a, value: b, to: follower } }
  - { at: 13s, replace-member: m1, duration: 3s, allow-failure: true }
duration: 50s
