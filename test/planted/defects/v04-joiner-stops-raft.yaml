title: The third machine joins through discovery
etcd-version: "0.4"
cluster: { size: 3, bootstrap: discovery, boot-at: [0s, 3s, 6s] }
duration: 50s
