title: A forced member of 3.7 restarts from a snapshot that it had abandoned
etcd-version: "3.7"
cluster: 3
limits: { catch-up-entries: 2 }
steps:
  - { at: 6s, etcdctl: move-leader $m1 }
  - { at: 7s, stop: m3, duration: 4s }
  - { at: 9s, etcdctl: { run: put owner old, to: m1 }, repeat: 110, every: 10ms }
  - { at: 11s, when: { kind: disk.step, machine: m3, step: receive-record }, crash: m3 }
  - { at: 16s, crash: [m1, m2] }
  - { at: 17s, boot: { machine: m3, flags: [--force-new-cluster] } }
  - { at: 23s, etcdctl: { run: put owner new, to: m3 }, repeat: 120, every: 10ms }
  - { at: 26s, reboot: { machine: m3, flags: [] } }
duration: 32s
