title: A host of the discovery service loses power, which is no loss of its data
etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery, boot-at: [2s, 3s, 4s] }
discovery: { service: public-2014, members: 3 }
steps:
  - { at: 8s, crash: { machine: discovery-2, disk: unsynced-lost }, duration: 1s }
duration: 15s
