title: The second machine loses power when its join is committed
etcd-version: "0.4"
expected-failure: added-but-never-joined
cluster: { size: 2, boot-at: [0s, 5s], bootstrap: discovery }
steps:
  - { at: 0s, when: { kind: member.added, peerMachine: m2 }, crash: m2, duration: 1s }
expect:
  - { at: 40s, healthy: true }
duration: 40s
