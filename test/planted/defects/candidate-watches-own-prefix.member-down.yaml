title: A second candidate waits for the first, while a member is down
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 5s, stop: follower }
  - { at: 8s, etcdctl: lock job, as: first }
  - { at: 9s, etcdctl: lock job, as: second, allow-failure: true }
  - { at: 10s, disconnect: first }
duration: 75s
