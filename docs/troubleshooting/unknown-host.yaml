title: The members' host names do not resolve
etcd-version: "3.5"
cluster: { size: 3, bootstrap: dns }
steps:
  - { at: 5s, etcdctl: put orders 42 }
  - { at: 6s, dns: { state: unknown-host }, as: outage }
  - { at: 7s, reboot: [m1, m2, m3] }
  # Fix: repair DNS. The members reconnect by themselves.
  - { at: 16s, heal: outage }
expect:
  - { by: 15s, on: m1, journal: "no such host" }
  - { at: 28s, healthy: true, on: m1, store: { orders: "42" } }
duration: 28s
