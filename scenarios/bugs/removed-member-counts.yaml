title: A removed member still counts towards the quorum size
source: injected bug removed-member-counts
etcd-version: "3.4"
expected-failure: [voters-match-log, response]
cluster: { size: 4, flags: [--enable-v2, --strict-reconfig-check=false] }
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 9s, remove-member: m4 }
  - { at: 11s, crash: m3 }
  - { at: 13s, put: { key: /owner, value: bob, api: v2, to: m1, timeout: 10s }, as: write }
bugs:
  - removed-member-counts
expect:
  - { at: 23s, response: write, status: 201 }
duration: 23s
