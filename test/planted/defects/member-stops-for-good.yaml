title: A member reboots with a harmless flag
allow-etcd-failure: true
cluster: 3
steps:
  - { at: 11.9s, reboot: { machine: m2, flags: [--snapshot-count=500] } }
  - { at: 20s, audit: true }
duration: 30s
