title: A member was started with another data directory
description: "--data-dir or --name has changed, and the old directory still has member/wal."
etcd-version: "3.4"
cluster: 3
steps:
  - { at: 6s, etcdctl: { run: "put orders 42", from: m1 } }
  - { at: 8s, reboot: { machine: m3, flags: [--data-dir=/other] } }
expect:
  - { by: 12s, on: m3, journal: "has already been bootstrapped" }
duration: 12s
