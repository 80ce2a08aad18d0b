title: A first start fails after it has created the log
etcd-version: "3.5"
strict: true
# etcdsim knows only the default --auth-token.
allow-skipped: [--auth-token]
cluster: { size: 1, flags: [--auth-token=bogus] }
steps:
  - { at: 3s, reboot: { machine: m1, flags: [--auth-token=simple] } }
  # Fix: the member has never served, so start it on an empty directory.
  - { at: 12s, stop: m1 }
  - { at: 14s, move-dir: { machine: m1, path: m1.etcd, new-path: m1.old } }
  - { at: 15s, boot: m1 }
  - { at: 19s, etcdctl: put orders 42 }
expect:
  - { by: 2s, on: m1, exit-code: 1 }
  - { at: 11s, leader: none }
  - { at: 21s, healthy: true, on: m1, store: { orders: "42" } }
duration: 21s
