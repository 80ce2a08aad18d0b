title: --force-new-cluster reads a log that has a member update
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 15s, etcdctl: "member update $m3 --peer-urls=http://10.10.10.3:2380" }
  - { at: 25s, crash: [m2, m3] }
  - { at: 30s, reboot: { machine: m1, flags: [--force-new-cluster] } }
duration: 51s
