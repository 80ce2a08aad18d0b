title: The configuration file does not exist
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--config-file=/etc/etcd/etcd.yml] } }
  # Fix: remove the flag, so that the other flags apply again.
  - { at: 8s, reboot: { machine: m1, flags: [] } }
expect:
  - { by: 7s, on: m1, journal: "no such file or directory" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
