title: The survivor has shut down, so its WAL commits the last write
etcd-version: "3.4"
cluster: 3
steps:
  - { at: 6s, etcdctl: move-leader $m2 }
  - { at: 8s, etcdctl: { run: put k 1, to: m1 } }
  - { at: 8.5s, stop: m1 }
  - { at: 8.9s, crash: m2 }
  - { at: 8.9s, crash: { machine: m3, disk: wiped } }
  - { at: 9s, boot: { machine: m1, flags: [--force-new-cluster] } }
  - { at: 14s, etcdctl: { run: member add m3 --peer-urls=http://10.10.10.3:2380, to: m1 } }
  - at: 15s
    boot:
      machine: m3
      flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m3=http://10.10.10.3:2380", --initial-cluster-state=existing]
  - { at: 21s, etcdctl: { run: get k, to: m1 } }
  - { at: 21s, etcdctl: { run: get k, to: m3 } }
duration: 22s
