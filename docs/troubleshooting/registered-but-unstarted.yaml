title: A member is restarted after it has registered, and the others bootstrap without it
etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery, boot-at: [8s, 8s, 0s] }
steps:
  - { at: 4s, reboot: m3 }
  - { at: 14s, etcdctl: { run: put orders 42, to: m1 } }
  # Fix: m3 is listed, and has never run. It can join without discovery.
  - { at: 16s, reboot: { machine: m3, flags: [--discovery=, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --initial-cluster-state=existing] } }
expect:
  - { by: 7s, on: m3, journal: "member has been registered with discovery service" }
  - { at: 24s, healthy: true, on: m3, store: { orders: "42" } }
duration: 24s
