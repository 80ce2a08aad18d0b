title: A member runs on a machine without systemd
allow-etcd-failure: true
cluster: 1
machines: [{ name: m2, private-ipv4: 10.10.10.2, bare: true }]
steps:
  - { at: 6s, join: m2, allow-failure: true }
  - { at: 15s, audit: true }
duration: 25s
