title: A member was updated with a URL that has no scheme
description: "All other members panic at the same log entry at every start."
etcd-version: "3.4"
cluster: 3
steps:
  - { at: 8s, curl: { url: "http://10.10.10.1:2379/v3/cluster/member/update", method: POST, body: '{"ID": "4947371788917825765", "peerURLs": ["10.10.10.3:2380"]}' }, allow-failure: true }
expect:
  - { by: 15s, journal: "should never fail" }
duration: 15s
