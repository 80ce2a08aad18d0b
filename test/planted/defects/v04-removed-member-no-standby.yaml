title: A member that has not used discovery is removed
etcd-version: "0.4"
cluster: { size: 3, bootstrap: static, boot-at: [0s, 2s, 4s] }
steps:
  - { at: 8s, remove-member: m3 }
duration: 60s
