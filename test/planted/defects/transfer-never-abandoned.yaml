title: The leadership is transferred to a member that is down
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 8s, etcdctl: move-leader $m1, allow-failure: true }
  - { at: 10s, crash: m3 }
  - { at: 10.1s, etcdctl: { run: move-leader $m3, to: m1 }, allow-failure: true }
duration: 90s
