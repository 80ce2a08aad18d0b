title: The audit, which accepts a 404, is the only client of the v2 API
etcd-version: "3.5"
cluster: { size: 1, flags: [--enable-v2] }
allow-etcd-failure: true
steps:
  - { at: 5s, audit: { mix: { v2: 1 } } }
duration: 20s
