title: A member watches the registry on a host of the discovery service that has no leader
etcd-version: "3.7"
cluster: { size: 2, bootstrap: discovery, boot-at: [3s, 12s] }
discovery: { members: 3 }
steps:
  - { at: 2s, partition: [[m1], [discovery, discovery-2]], duration: 5s }
  - { at: 8s, partition: [[discovery, discovery-2], [discovery-3]] }
  # Fix: stop the host that is cut off. The watch moves to another one.
  - { at: 45s, stop: discovery-3 }
  - { at: 68s, put: { key: /orders, value: "42" } }
expect:
  - { at: 44s, diagnosis: incomplete-cluster, on: m1 }
  - { at: 70s, healthy: true, on: m1, store: { /orders: "42" } }
duration: 70s
