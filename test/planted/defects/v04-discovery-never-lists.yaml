title: A second machine uses a token
etcd-version: "0.4"
cluster: { size: 2, bootstrap: discovery, boot-at: [0s, 2s] }
duration: 60s
