title: A lease expires during a leadership transfer that fails
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 5s, etcdctl: move-leader $m1 }
  - { at: 6s, etcdctl: lease grant 5 }
  - { at: 10.7s, crash: m3 }
  - { at: 10.8s, etcdctl: { run: move-leader $m3, to: m1 }, allow-failure: true }
  - { at: 23s, boot: m3 }
duration: 29s
