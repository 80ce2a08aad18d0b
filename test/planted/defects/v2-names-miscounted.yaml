title: The discovery service is killed while a machine waits for the other
etcd-version: "3.5"
cluster: { size: 2, bootstrap: discovery, boot-at: [0s, 15s] }
allow-etcd-failure: true
steps:
  - { at: 5s, kill: discovery }
duration: 25s
