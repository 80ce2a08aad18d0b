title: Three machines boot with an active size of three
etcd-version: "0.4"
cluster: { size: 3, boot-at: [0s, 2s, 3s], flags: [-cluster-active-size=3] }
duration: 10s
