title: A connection is reset while a machine waits for the others
etcd-version: "3.5"
discovery: { service: public-2014 }
cluster: { size: 3, bootstrap: discovery, boot-at: [0s, 10s, 10s] }
steps:
  - { at: 8s, reset-connections: m1 }
  - { at: 30s, audit: { min-members: 3 } }
duration: 90s
