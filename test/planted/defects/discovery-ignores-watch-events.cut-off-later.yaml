title: The host of the watch is cut off only after it has reported the last registration
etcd-version: "3.7"
cluster: { size: 2, bootstrap: discovery, boot-at: [3s, 12s] }
discovery: { members: 3 }
steps:
  - { at: 2s, partition: [[m1], [discovery, discovery-2]], duration: 5s }
  - { at: 18s, partition: [[discovery, discovery-2], [discovery-3]] }
duration: 120s
