title: A leader that has removed itself from a cluster of two returns a stale value
etcd-version: "3.5"
expected-failure: read-from-removed-leader
# A removed member stops after one second. In that time m2 must elect itself, and m1 must not step down.
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
steps:
  - at: 0s
    start:
      machine: m1
      env: &cluster { ETCD_INITIAL_CLUSTER: "m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380", ETCD_HEARTBEAT_INTERVAL: "30", ETCD_PRE_VOTE: "true" }
      flags: [--name, m1, --election-timeout=3000, --listen-peer-urls, &p1 "http://10.10.10.1:2380", --initial-advertise-peer-urls, *p1, --listen-client-urls, &c1 "http://10.10.10.1:2379", --advertise-client-urls, *c1]
  - at: 0s
    start:
      machine: m2
      env: *cluster
      flags: [--name, m2, --election-timeout=150, --listen-peer-urls, &p2 "http://10.10.10.2:2380", --initial-advertise-peer-urls, *p2, --listen-client-urls, &c2 "http://10.10.10.2:2379", --advertise-client-urls, *c2]
  - { at: 8s, etcdctl: { run: move-leader $m1, to: m2 } }
  - { at: 9s, etcdctl: put k old }
  # The link must fail after m2 has acknowledged the removal, but before m2 rejects m1's next message, which
  # would stop m1. That is about a millisecond. The members therefore take turns, so that `etcdsim confirm`
  # can repeat the order on real etcd: m1 proposes, m2 acknowledges, m1 commits, the link fails, m2 applies.
  - { at: 10s, pause: m2, duration: 1.2s }
  - { at: 10.2s, etcdctl: { run: member remove 311939a275fe5430, to: m1 } } # Looking up $m1 would need a quorum.
  - { at: 11s, pause: m1, duration: 1s }
  - { at: 11.7s, pause: m2, duration: 330ms }
  - { at: 12.02s, partition-oneway: { from: m2, to: m1 }, duration: 500ms }
  - { at: 12s, when: { kind: raft.became-leader }, etcdctl: { run: put k new, to: m2 } }
  - { at: 12s, when: { kind: raft.became-leader }, after: 30ms, etcdctl: { run: get k, to: m1 } }
duration: 15s
