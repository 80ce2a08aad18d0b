etcd-version: "3.7"
limits: { apply-backlog: 20, catch-up-entries: 5 }
cluster: { size: 1, flags: [--snapshot-count=10] }
steps:
  - { at: 4s, put: { key: /a, value: "1" }, repeat: 40, every: 10ms }
  # The leader applies m2's publication before it sends the snapshot, which then covers that entry.
  - { at: 6s, delay: { from: m1, to: m2, by: 50ms }, duration: 5s }
  - { at: 6s, join: { machine: m2, learner: true } }
  - { at: 20s, put: { key: /b, value: "2", to: m1 } }
duration: 90s
