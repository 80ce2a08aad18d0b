title: A surplus machine that has become a proxy cannot start again
etcd-version: "3.4"
expected-failure: proxy-cannot-restart
discovery: { service: registry, size: 1 }
cluster: { size: 2, bootstrap: discovery-v2, boot-at: [3s, 8s] }
steps:
  # The token is full, so m2 has fallen back to a proxy.
  - { at: 12s, crash: m2, duration: 2s }
expect:
  - { never: { exit-code: 1, on: m2 } }
duration: 20s
