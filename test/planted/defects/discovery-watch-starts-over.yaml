title: Two members reconnect to the discovery service after a compaction that spares their revision
etcd-version: "3.7"
cluster: { size: 3, bootstrap: discovery, boot-at: [1s, 2s, 12s] }
allow-etcd-failure: true
steps:
  - { at: 6s, etcdctl: --endpoints=10.10.10.200:2379 put /other 1 }
  - { at: 8s, expire: discovery-history }
  - { at: 9s, reset-connections: discovery }
  - { at: 20s, audit: true }
duration: 2m
