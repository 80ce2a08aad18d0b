title: A deposed leader never answers a write whose entry a snapshot has replaced
etcd-version: "0.4"
expected-failure: snapshot-drops-pending-write
limits: { catch-up-entries: 2 }
cluster: { size: 3, boot-at: [0s, 2s, 4s], bootstrap: discovery, flags: [-snapshot-count=20] }
steps:
  - { at: 10s, select: { role: leader, as: old } }
  - { at: 10s, isolate: old, duration: 20s }
  - { at: 10.1s, put: { key: /k, value: v, to: old, from: operator, timeout: 5m }, allow-failure: true }
duration: 100s
