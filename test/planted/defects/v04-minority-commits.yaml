title: A member restarts on the side of the majority, and never hears from the deposed leader
etcd-version: "0.4"
cluster: { size: 5, boot-at: [0s, 2s, 3s, 4s, 5s] }
machines:
  - { name: m5, etcd: { flags: [-peer-election-timeout=60000] } }
steps:
  - { at: 10s, partition: [[m1, m2], [m3, m4, m5]] }
  - { at: 12s, crash: m5, duration: 1s }
  - { at: 17s, put: { key: /a, value: majority, to: m3 } }
  - { at: 18s, put: { key: /a, value: minority, to: m1, timeout: 1s }, allow-failure: true }
duration: 20s
