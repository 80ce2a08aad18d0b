title: A member votes for a candidate whose log is behind its own
source: injected bug short-log-elected
etcd-version: "3.4"
expected-failure: [committed-entries-durable, state-machine-safety, raft-promises-kept]
cluster: { size: 3, boot-at: [1s, never, 0s], flags: [--initial-election-tick-advance=false] }
machines:
  # m3 only votes: its election timeout is longer than the run.
  - { name: m3, etcd: { flags: [--election-timeout=50000] } }
steps:
  # m1 and m3 commit a write that m2 does not have.
  - { at: 6s, etcdctl: { run: put owner bob, to: m1 } }
  - { at: 7s, crash: m1 }
  # The restart makes m3 forget its leader. Otherwise it would ignore requests for votes.
  - { at: 7s, crash: m3, duration: 1s }
  - { at: 10s, boot: m2 }
bugs:
  - short-log-elected
expect:
  - { at: 18s, healthy: false } # m1 is still down.
duration: 18s
