title: Three of five members are cut off after an idle hour
etcd-version: "0.4"
cluster: { size: 5, boot-at: [0s, 2s, 3s, 4s, 5s] }
steps:
  - { at: 1h, isolate: [m3, m4, m5], duration: 3s }
duration: 1h10s
