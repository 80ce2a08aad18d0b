title: A second candidate waits for the first
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 6s, etcdctl: lock job, as: first }
  - { at: 7s, etcdctl: lock job echo ran, as: second, allow-failure: true }
  - { at: 8s, etcdctl: lease revoke $second }
  - { at: 10s, disconnect: first }
duration: 12s
