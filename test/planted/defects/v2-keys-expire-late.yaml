title: Clients use keys with a short TTL
etcd-version: "0.4"
cluster: 1
steps:
  - { at: 5s, workload: { for: 6s, mix: { v2-ttl: 3 } } }
duration: 20s
