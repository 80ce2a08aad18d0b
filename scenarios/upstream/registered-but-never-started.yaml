title: A member that loses power after registering is rejected as a duplicate
etcd-version: "3.5"
expected-failure: registered-but-never-started
cluster: { size: 3, bootstrap: discovery }
steps:
  - { at: 0s, when: { kind: discovery.registered, machine: m1 }, crash: m1, duration: 1s }
expect:
  - { at: 30s, healthy: true }
duration: 30s
