title: One member has moved to another peer URL
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, reboot: { machine: m3, flags: [--listen-peer-urls=http://10.10.10.3:2390, --initial-advertise-peer-urls=http://10.10.10.3:2390] } }
  # Fix: the flag does not change the member list, so update that.
  - { at: 16s, etcdctl: { run: member update $m3 --peer-urls=http://10.10.10.3:2390, to: m1 } }
expect:
  - { by: 15s, on: m1, journal: "prober detected unhealthy status" }
  - { never: { journal: { contains: prober detected unhealthy status } }, since: 19s }
  - { at: 32s, healthy: true, on: m3, store: { orders: "42" } }
duration: 32s
