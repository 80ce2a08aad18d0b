title: A member that has missed the bootstrap is forced into a new cluster, and restarts
etcd-version: "3.5"
cluster: { size: 3, flags: [--enable-v2] }
steps:
  - { at: 0s, when: { kind: disk.step, machine: m1, step: create-wal }, crash: m1 }
  - { at: 8s, crash: [m2, m3] }
  - { at: 9s, boot: { machine: m1, flags: [--force-new-cluster] } }
  - { at: 15s, put: { key: /a, to: m1, api: v2 } }
  - { at: 16s, etcdctl: { run: put /b 1, to: m1 } }
  - { at: 17s, reboot: { machine: m1, flags: [] } }
duration: 24s
