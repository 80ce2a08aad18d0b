etcd-version: "3.7"
limits: { apply-backlog: 40, catch-up-entries: 5, inflight-messages: 4 }
cluster: { size: 3, flags: [--snapshot-count=10] }
steps:
  - { at: 6s, etcdctl: move-leader $m1 }
  - { at: 7s, pause: m3, duration: 3s }
  - { at: 8s, put: { key: /a, value: "1", to: m1 }, repeat: 40, every: 10ms }
  - { at: 20s, put: { key: /b, value: "2", to: m3 }, as: write }
expect:
  - { at: 21s, response: write, exit-code: 0 }
duration: 21s
