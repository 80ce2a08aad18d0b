title: A watch starts in the past
etcd-version: "0.4"
cluster: 1
steps:
  - { at: 5s, put: { key: /a, value: one } }
  - { at: 6s, curl: { url: "http://10.10.10.1:4001/v2/keys/a?wait=true&waitIndex=1" } }
  - { at: 7s, put: { key: /a, value: two } }
duration: 10s
