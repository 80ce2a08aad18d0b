title: A second machine uses a token just after the discovery service has restarted
etcd-version: "0.4"
cluster: { size: 2, bootstrap: discovery, boot-at: [0s, 7s] }
allow-etcd-failure: true
steps:
  - { at: 4s, kill: discovery }
duration: 12s
