title: The discovery service is killed while two machines wait for the third
etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery, boot-at: [0s, 2s, 15s] }
discovery: { service: registry }
allow-etcd-failure: true
steps:
  - { at: 8s, kill: discovery }
  - { at: 40s, audit: { min-members: 3 } }
duration: 100s
