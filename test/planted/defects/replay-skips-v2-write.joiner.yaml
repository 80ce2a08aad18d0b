title: A machine joins a forced cluster, and restarts both before and after it has a log
etcd-version: "3.5"
cluster: { size: 2, spares: 1, flags: [--enable-v2] }
steps:
  - { at: 6s, etcdctl: put /old 1 }
  - { at: 8s, crash: [m1, m2] }
  - { at: 9s, boot: { machine: m1, flags: [--force-new-cluster] } }
  - { at: 15s, when: { kind: disk.step, machine: m3, step: create-buckets }, crash: m3, duration: 1s }
  - { at: 15s, join: { machine: m3, learner: true } }
  - { at: 30s, put: { key: /a, to: m1, api: v2 } }
  - { at: 31s, etcdctl: { run: put /b 1, to: m1 } }
  - { at: 32s, reboot: m3 }
duration: 38s
