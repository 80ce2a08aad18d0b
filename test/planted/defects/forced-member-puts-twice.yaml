title: The same put is sent before and after a forced start
etcd-version: "3.6"
cluster: 1
steps:
  - { at: 5s, etcdctl: put /a 1 }
  - { at: 7s, reboot: { machine: m1, flags: [--force-new-cluster] } }
  - { at: 14s, etcdctl: put /a 1 }
duration: 16s
