title: The machine that creates _state misses the response
etcd-version: "0.4"
expected-failure: token-state-without-cluster
cluster: { size: 2, boot-at: [1s, 5s], bootstrap: discovery }
steps:
  - { at: 0s, drop-response: { from: m1, method: PUT, path: "*/_state" } }
expect:
  - { at: 30s, healthy: true }
duration: 30s
