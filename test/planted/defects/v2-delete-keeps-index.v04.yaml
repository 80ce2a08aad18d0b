title: A key is written and deleted on etcd 0.4
etcd-version: "0.4"
cluster: 1
steps:
  - { at: 5s, put: { key: /a, value: one } }
  - { at: 6s, delete: { key: /a } }
duration: 8s
