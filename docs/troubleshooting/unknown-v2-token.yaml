title: The discovery URL is cut short, and then mistyped
etcd-version: "3.5"
discovery: { url: "https://discovery.etcd.io/0123456789abcdef0123456789abcdef" }
cluster: { size: 1, bootstrap: discovery, flags: ["--discovery=https://discovery.etcd.io/0123456789abcdef"] }
steps:
  - { at: 5s, reboot: { machine: m1, flags: ["--discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdfe"] } }
  # Fix: use the URL that was created.
  - { at: 12s, reboot: { machine: m1, flags: ["--discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdef"] } }
  - { at: 20s, etcdctl: put orders 42 }
expect:
  - { by: 4s, on: m1, journal: "bad discovery endpoint" }
  - { by: 11s, on: m1, journal: "100: Key not found" }
  - { at: 22s, healthy: true, on: m1, store: { orders: "42" } }
duration: 22s
