title: A registered member reboots during an outage of the discovery service
etcd-version: "3.5"
strict: true
cluster: { size: 3, bootstrap: discovery }
steps:
  - { at: 10s, discovery: refusing }
  - { at: 12s, reboot: m2 }
  - { at: 25s, audit: { min-members: 3 } }
duration: 40s
