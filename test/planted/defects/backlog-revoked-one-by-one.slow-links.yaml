title: A backlog of leases outlasts the interval of retries, because the leader's links are slow
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 6s, etcdctl: lease grant 5, repeat: 300, every: 1ms }
  - { at: 10s, delay: { from: m1, to: "*", by: 200ms }, duration: 10s }
duration: 22s
