title: A member stays down for longer than the remove delay
etcd-version: "0.4"
cluster: { size: 3, boot-at: [0s, 2s, 4s], flags: [-cluster-remove-delay=5] }
steps:
  - { at: 8s, crash: m3 }
duration: 70s
