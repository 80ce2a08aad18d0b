title: A machine joins through a list whose first peer is down
etcd-version: "0.4"
cluster: { size: 3, spares: 1 }
steps:
  - { at: 15s, crash: m1 }
  - { at: 20s, boot: { machine: m4, flags: ["-peers=10.10.10.1:7001,10.10.10.2:7001"] } }
duration: 35s
