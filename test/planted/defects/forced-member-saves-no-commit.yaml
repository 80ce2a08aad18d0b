title: A forced member loses power long after its election
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 8s, crash: [m1, m2, m3] }
  - { at: 9s, boot: { machine: m1, flags: [--force-new-cluster] } }
  - { at: 15s, crash: { machine: m1, disk: unsynced-lost } }
  - { at: 16s, boot: { machine: m1, flags: [] } }
  - { at: 20s, audit: true }
duration: 30s
