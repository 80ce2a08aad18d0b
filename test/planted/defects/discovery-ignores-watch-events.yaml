title: Another host of the service is cut off than the one on which the member watches
etcd-version: "3.7"
cluster: { size: 2, bootstrap: discovery, boot-at: [3s, 12s] }
discovery: { members: 3 }
steps:
  - { at: 2s, partition: [[m1], [discovery-2, discovery-3]], duration: 5s }
  - { at: 8s, partition: [[discovery, discovery-2], [discovery-3]] }
duration: 120s
