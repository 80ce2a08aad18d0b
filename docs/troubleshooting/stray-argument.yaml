title: A boolean flag is separated from its value
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--enable-pprof, "false"] } }
  # Fix: join them with "=".
  - { at: 8s, reboot: { machine: m1, flags: [--enable-pprof=false] } }
expect:
  - { by: 7s, on: m1, journal: "is not a valid flag" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
