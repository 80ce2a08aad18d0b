title: Two membership changes are in progress at the same time
source: injected bug two-changes-at-once
etcd-version: "3.4"
expected-failure: [committed-entries-durable, one-change-at-a-time, state-machine-safety]
cluster: 3
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  # Slow disks keep the first change uncommitted until the second has been proposed.
  - { at: 10s, slow-disk: { machine: [m2, m3], by: 300ms }, duration: 1s }
  - { at: 10s, etcdctl: { run: member remove $m2, to: m1 } }
  - { at: 10.05s, etcdctl: { run: member remove $m3, to: m1 }, allow-failure: true }
  # m2 and m3 do not learn that the changes are committed, and elect a leader. m1 commits alone.
  - { at: 10.1s, hold: { from: m1, to: "*" } }
  - { at: 11s, etcdctl: { run: put owner bob, to: m1 }, allow-failure: true }
bugs:
  - two-changes-at-once
duration: 18s
