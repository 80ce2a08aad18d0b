title: The heartbeat interval was raised, but the election timeout was not
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 3s, etcdctl: put orders 42 }
  - { at: 4s, reboot: { machine: m1, flags: [--heartbeat-interval=250] } }
  # Fix: make the election timeout ten heartbeat intervals.
  - { at: 8s, reboot: { machine: m1, flags: [--heartbeat-interval=250, --election-timeout=2500] } }
expect:
  - { by: 7s, on: m1, journal: "should be at least as 5 times as" }
  - { at: 16s, healthy: true, on: m1, store: { orders: "42" } }
duration: 16s
