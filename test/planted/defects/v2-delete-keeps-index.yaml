title: A key is written and deleted
etcd-version: "3.5"
cluster: { size: 1, flags: [--enable-v2] }
steps:
  - { at: 5s, put: { key: /a, value: one, api: v2 } }
  - { at: 6s, delete: { key: /a, api: v2 } }
duration: 8s
