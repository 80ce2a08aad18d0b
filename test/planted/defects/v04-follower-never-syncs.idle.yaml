title: A follower loses power after an idle hour
etcd-version: "0.4"
cluster: { size: 3, boot-at: [0s, 2s, 4s] }
steps:
  - { at: 1h, crash: { machine: m2, disk: unsynced-lost }, duration: 1s }
duration: 1h20s
