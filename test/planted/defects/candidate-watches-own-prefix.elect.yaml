title: A second candidate waits for the first
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 6s, etcdctl: elect boss alice, as: first }
  - { at: 7s, etcdctl: elect boss bob, as: second, allow-failure: true }
  - { at: 10s, disconnect: first }
duration: 75s
