title: A candidate asks a member that has not received the log yet
etcd-version: "0.4"
expected-failure: told-it-was-removed
cluster: { size: 3, boot-at: [0s, 3s, 8s], bootstrap: discovery }
steps:
  - { at: 0s, when: { kind: member.added, machine: m1, peerMachine: m3 }, after: 2ms, partition-oneway: { from: m1, to: m3 }, duration: 10s }
  - { at: 10s, pause: m1, duration: 5s }
expect:
  - { at: 40s, healthy: true }
duration: 40s
