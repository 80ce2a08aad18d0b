title: A single member is elected again after a restart
etcd-version: "3.6"
cluster: 1
steps:
  - { at: 8s, reboot: m1 }
duration: 90s
