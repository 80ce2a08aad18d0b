title: A member loads its peers from a snapshot, and is then elected
etcd-version: "0.4"
allow-etcd-failure: true
cluster: { size: 3, boot-at: [0s, 2s, 4s], flags: [-snapshot-count=40] }
machines:
  - { name: m3, etcd: { flags: [-snapshot-count=5, -peer-election-timeout=5000] } }
limits: { catch-up-entries: 10 }
steps:
  - { at: 36s, reboot: [m1, m2] }
duration: 45s
