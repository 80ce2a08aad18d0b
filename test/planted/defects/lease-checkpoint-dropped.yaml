title: A lease lives longer than the checkpoint interval
etcd-version: "3.5"
limits: { lease-checkpoint-seconds: 2 }
cluster: { size: 3, flags: [--experimental-enable-lease-checkpoint] }
steps:
  - { at: 6s, etcdctl: lease grant 20 }
  - { at: 12s, etcdctl: put /a 1 }
duration: 14s
