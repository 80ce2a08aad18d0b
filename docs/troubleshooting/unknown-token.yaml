title: The discovery token does not exist
etcd-version: "3.6"
discovery: { token: my-cluster }
cluster: { size: 1, bootstrap: discovery, flags: [--discovery-token=my-clutser] }
steps:
  # Fix: use the token that was created.
  - { at: 5s, reboot: { machine: m1, flags: [--discovery-token=my-cluster] } }
  - { at: 11s, etcdctl: put orders 42 }
expect:
  - { by: 4s, on: m1, journal: "size key not found" }
  - { at: 13s, healthy: true, on: m1, store: { orders: "42" } }
duration: 13s
