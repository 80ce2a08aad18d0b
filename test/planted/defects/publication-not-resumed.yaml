etcd-version: "3.7"
seed: 1
fixed-seed: true
limits: { apply-backlog: 20, catch-up-entries: 5 }
cluster: { size: 1, flags: [--snapshot-count=10] }
steps:
  - { at: 4s, put: { key: /a, value: "1" }, repeat: 40, every: 10ms }
  - { at: 6s, join: { machine: m2, learner: true } }
  - { at: 20s, put: { key: /b, value: "2", to: m1 } }
duration: 90s
