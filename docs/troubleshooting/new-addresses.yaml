title: All members come back with new addresses
etcd-version: "3.5"
cluster: { size: 2, flags: [--listen-peer-urls=http://0.0.0.0:2380, --listen-client-urls=http://0.0.0.0:2379] }
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, crash: [m1, m2] }
  - { at: 8s, boot: { machine: m1, private-ipv4: 10.10.20.1 } }
  - { at: 8s, boot: { machine: m2, private-ipv4: 10.10.20.2 } }
  # Fix: give the machines their old addresses back.
  - { at: 18s, reboot: { machine: m1, private-ipv4: 10.10.10.1 } }
  - { at: 18s, reboot: { machine: m2, private-ipv4: 10.10.10.2 } }
expect:
  - { by: 17s, on: m1, journal: "failed to publish local member" }
  - { at: 30s, healthy: true, on: m1, store: { orders: "42" } }
duration: 30s
