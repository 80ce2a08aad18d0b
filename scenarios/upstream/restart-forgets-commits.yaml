title: Two of five members restart from a snapshot, and elect a leader
description: The snapshots of m2 and m3 are older than the joins of m4 and m5. After a restart, they count three members again, so they commit without the majority.
source: etcd 0.4.9, goraft, server.go, LoadSnapshot
etcd-version: "0.4"
expected-failure: restart-forgets-commits
# The members take a snapshot after about 20 s. By default, an idle cluster needs 83 minutes.
cluster: { size: 5, boot-at: [0s, 2s, 4s, 25s, 27s], flags: [-snapshot-count=40] }
steps:
  - { at: 30s, partition: [[m1, m4, m5], [m2, m3]] }
  - { at: 31s, put: { key: /owner, value: alice, to: m1 } }
  - { at: 32s, reboot: [m2, m3] }
duration: 45s
