title: A member of 3.4 is replaced after a slow leader has caught up with its removal
etcd-version: "3.4"
cluster: 3
steps:
  - { at: 12s, slow-disk: { machine: leader, by: 3s, file: defrag }, duration: 3s }
  - { at: 12s, etcdctl: { run: defrag, to: leader } }
  - { at: 12.1s, put: { key: a, value: b, to: follower } }
  - { at: 13s, replace-member: follower, duration: 10s }
duration: 40s
