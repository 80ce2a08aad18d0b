title: A leader cannot exit while one of its followers is frozen
etcd-version: "3.5"
expected-failure: shutdown-waits-for-frozen-peer
cluster: 3
steps:
  - { at: 8s, select: { role: leader, as: head } }
  - { at: 8s, pause: follower, duration: forever }
  # By now, the leader has asked the frozen follower for its version. It does so every 4 s.
  - { at: 14s, kill: { machine: head, signal: SIGTERM } }
expect:
  # systemd would start the member again, and two of three are a majority.
  - { at: 45s, leader: any }
duration: 45s
