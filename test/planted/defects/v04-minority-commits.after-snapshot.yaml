title: A minority commits after all members have restarted from snapshots, which lacked two of them
etcd-version: "0.4"
cluster: { size: 5, boot-at: [0s, 2s, 4s, 25s, 27s], flags: [-snapshot-count=40] }
# m2 and m3 campaign late, so m1 is elected with its old members, and stays the leader of its side.
machines:
  - { name: m2, etcd: { flags: [-snapshot-count=40, -peer-election-timeout=60000] } }
  - { name: m3, etcd: { flags: [-snapshot-count=40, -peer-election-timeout=3000] } }
steps:
  - { at: 32s, crash: [m1, m2, m3], duration: 1s }
  - { at: 32s, crash: [m4, m5], duration: 8s }
  - { at: 50s, partition: [[m1, m2], [m3, m4, m5]] }
  - { at: 50.1s, put: { key: /a, value: minority, to: m1, timeout: 1s }, allow-failure: true }
duration: 65s
