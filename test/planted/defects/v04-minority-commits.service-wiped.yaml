title: A minority commits after the discovery service has lost its data
etcd-version: "0.4"
cluster: { size: 5, bootstrap: discovery, boot-at: [0s, 2s, 3s, 4s, 5s] }
# m2 never campaigns, so m1 stays the leader of its side.
machines:
  - { name: m2, etcd: { flags: [-peer-election-timeout=60000] } }
steps:
  - { at: 9s, crash: { machine: discovery, disk: wiped }, duration: 1s }
  - { at: 10s, partition: [[m1, m2], [m3, m4, m5]] }
  - { at: 10s, isolate: m2, duration: 7s }
  - { at: 10.1s, put: { key: /a, value: minority, to: m1, timeout: 1s }, allow-failure: true }
  - { at: 12s, crash: m5, duration: 1s }
duration: 25s
