title: A new machine has the name and the peer URL of a running member
etcd-version: "3.5"
cluster: { size: 2, spares: 1 }
steps:
  - { at: 4s, etcdctl: put orders 42 }
  - { at: 5s, boot: { machine: m3, flags: [--name=m2, --initial-advertise-peer-urls=http://10.10.10.2:2380, "--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", --initial-cluster-state=new] } }
  # Fix: leave m2 alone. Give the new machine its own name and URL, and add it.
  - { at: 9s, etcdctl: { run: member add m3 --learner --peer-urls=http://10.10.10.3:2380, to: m1 } }
  - { at: 10s, reboot: { machine: m3, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", --initial-cluster-state=existing] } }
  - { at: 16s, etcdctl: { run: member promote $m3, to: m1 } }
expect:
  - { by: 8s, on: m3, journal: "has already been bootstrapped" }
  - { at: 18s, healthy: true, members: [m1, m2, m3], on: m3, store: { orders: "42" } }
duration: 18s
