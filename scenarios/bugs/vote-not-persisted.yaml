title: A member loses its vote on restart
source: injected bug vote-not-persisted
etcd-version: "3.4"
expected-failure: [election-safety, log-matching, raft-promises-kept]
cluster: { size: 3, boot-at: [1s, never, 0s], flags: [--initial-election-tick-advance=false] }
machines:
  # m3 only votes: its election timeout is longer than the run.
  - { name: m3, etcd: { flags: [--election-timeout=50000] } }
steps:
  # m1 wins term 2 with the vote of m3, which is killed before it receives an entry of that term.
  - { at: 0s, when: { kind: raft.became-leader, machine: m1 }, kill: m3 }
  - { at: 0s, when: { kind: raft.became-leader, machine: m1 }, isolate: m1 }
  # systemd has restarted m3 by now. m2 starts for the first time, so it also campaigns for term 2.
  - { at: 16s, boot: m2 }
bugs:
  - vote-not-persisted
duration: 22s
