title: A member reboots while a lasting delay separates the two others
allow-etcd-failure: true
cluster: 3
steps:
  - { at: 5s, delay: { from: m1, to: "*", by: 60ms }, duration: forever }
  - { at: 11.9s, reboot: { machine: m2, flags: [--snapshot-count=500] } }
  - { at: 30s, audit: { min-members: 3 } }
duration: 40s
