title: A joiner exits, and the delay between the two members is too short to explain that
etcd-version: "0.4"
cluster: { size: 3, bootstrap: discovery, boot-at: [0s, 5s, 15s] }
steps: [{ at: 4s, delay: { from: m1, to: m2, by: 12ms }, duration: 30s }]
duration: 70s
