title: A follower loses power as soon as it has installed a snapshot
etcd-version: "3.6"
limits: { catch-up-entries: 2 }
cluster: { size: 3, flags: [--snapshot-count=5] }
allow-etcd-failure: true
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 10s, stop: m3, duration: 10s }
  - { at: 12s, workload: { for: 1s, to: [m1] } }
  - { at: 20s, when: { kind: disk.step, step: receive-install, machine: m3 }, crash: { machine: m3, disk: unsynced-lost }, duration: 2s }
duration: 30s
