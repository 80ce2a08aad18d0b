title: A second machine boots after the discovery service has recovered from a crash
etcd-version: "0.4"
cluster: { size: 2, bootstrap: discovery, boot-at: [0s, 15s] }
allow-etcd-failure: true
steps:
  - { at: 4s, crash: discovery, duration: 1s }
duration: 20s
