title: A member panics over the snapshot of a deposed leader
etcd-version: "0.4"
expected-failure: snapshot-from-deposed-leader
limits: { catch-up-entries: 2 }
cluster: { size: 3, boot-at: [0s, 2s, 4s], bootstrap: discovery, flags: [-snapshot-count=4] }
steps:
  - { at: 10s, partition: [[m1], [m3]], duration: 20s }
  - { at: 10s, pause: m3, duration: 8s }
  - { at: 18s, partition: [[m1], [m2]], duration: 20s }
duration: 40s
