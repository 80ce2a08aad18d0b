title: Messages with a stale term are dropped without a response
source: injected bug stale-term-ignored
etcd-version: "3.4"
expected-failure: response
cluster: { size: 3, flags: [--enable-v2] }
steps:
  # The follower campaigns without success, and returns with a higher term than the leader's.
  - { at: 8s, isolate: follower, as: returning, duration: 5s }
  - { at: 30s, put: { key: /owner, value: bob, api: v2, to: returning, timeout: 10s }, as: write }
bugs:
  - stale-term-ignored
expect:
  - { at: 40s, response: write, status: 201 }
duration: 40s
