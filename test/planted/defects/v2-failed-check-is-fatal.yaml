title: The discovery service refuses connections for a while, as two machines wait for the third
etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery, boot-at: [0s, 2s, 25s] }
allow-etcd-failure: true
steps:
  - { at: 8s, discovery: refusing, duration: 5s }
  - { at: 8s, reset-connections: discovery }
  - { at: 40s, audit: { min-members: 3 } }
duration: 100s
