title: A removed member returns with an empty disk
etcd-version: "0.4"
cluster: { size: 3, bootstrap: discovery, boot-at: [0s, 2s, 4s] }
steps:
  - { at: 10s, crash: m3 }
  - { at: 11s, remove-member: m3 }
  - { at: 13s, wipe: m3 }
  - { at: 15s, boot: m3 }
  - { at: 30s, audit: true }
duration: 60s
