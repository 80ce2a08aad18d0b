title: A member restarts and votes a second time, so that a term has two leaders
source: etcd 0.4.9, goraft, server.go, Init
etcd-version: "0.4"
expected-failure: vote-lost-by-restart
cluster: { size: 3, boot-at: [0s, 2s, 4s] }
# m3 only votes.
machines:
  - { name: m3, etcd: { flags: [-peer-election-timeout=60000] } }
steps:
  - { at: 10s, kill: m1 }
  # m3 elects m2, and restarts before it has an entry of the new term.
  - { at: 10s, when: { kind: raft.became-leader }, kill: m2 }
  - { at: 12s, crash: m3, duration: 1s }
  # systemd starts m1 again, and m3 elects it in the same term.
  - { at: 18s, crash: m2 }
duration: 30s
