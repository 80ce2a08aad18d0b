title: A member is restarted while it waits for the others to register
etcd-version: "3.4"
discovery: { tokens: [0123456789abcdef0123456789abcdef] }
cluster: { size: 2, bootstrap: discovery, boot-at: [0s, 9s] }
steps:
  - { at: 5s, reboot: m1 }
  # Fix: no write was ever committed, so bootstrap again with a new token and empty directories.
  - { at: 12s, stop: [m1, m2] }
  - { at: 14s, wipe: [m1, m2] }
  - { at: 15s, boot: { machine: [m1, m2], flags: ["--discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdef"] } }
  - { at: 21s, etcdctl: put orders 42 }
expect:
  - { by: 8s, on: m1, journal: "has previously registered with discovery service" }
  - { at: 23s, healthy: true, on: m1, store: { orders: "42" } }
duration: 23s
