title: A leader is told to exit while a wiped peer waits for more registrations
etcd-version: "3.5"
allow-etcd-failure: true
cluster: { size: 3, bootstrap: discovery }
discovery: { tokens: [0123456789abcdef0123456789abcdef] }
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 21s, wipe: m3 }
  - { at: 22s, reboot: { machine: m3, flags: ["--discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdef"] } }
  - { at: 35s, kill: { machine: m1, signal: SIGTERM } }
duration: 100s
