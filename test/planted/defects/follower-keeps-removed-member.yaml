title: A member is removed, and a follower lists the members
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 10s, remove-member: follower }
  - { at: 14s, etcdctl: { run: member list, to: follower } }
duration: 15s
