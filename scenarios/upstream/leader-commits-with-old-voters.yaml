title: A leader that lags in applying commits with its old voters
description: The leader's database hangs while two members are added. Can both sides of a partition acknowledge a write?
etcd-version: "3.5"
expected-failure: leader-commits-with-old-voters
cluster: { size: 3, spares: 2 }
steps:
  - { at: 8s, etcdctl: move-leader $m3 }
  # The stall lasts well beyond the end, so that `confirm` reads the final state of real etcd during it.
  - { at: 14s, slow-disk: { machine: m3, by: 2m, file: database }, duration: 2s }
  # The first write starts a commit of the database, and the second waits for it.
  - { at: 15s, etcdctl: { run: put /owner nobody, to: m1 } }
  - { at: 16s, etcdctl: { run: put /warm 1, to: m1 } }
  # Each new member starts, but its step times out, because the leader sends it no entries.
  - { at: 17s, join: { machine: m4, timeout: 5s }, allow-failure: true }
  - { at: 40s, join: { machine: m5, timeout: 5s }, allow-failure: true }
  - { at: 60s, partition: [[m1, m3], [m2, m4, m5]], duration: 20s }
  - { at: 74s, etcdctl: { run: put /owner right, to: m2 }, as: right }
  - { at: 76s, etcdctl: { run: put /owner left, to: m1 }, as: left }
  - { at: 82s, etcdctl: { run: get /owner --print-value-only, to: m2 }, as: read }
expect:
  - { at: 79s, response: right, output: OK }
  - { at: 79s, response: left, output: OK }
  - { at: 83s, response: read, output: right }
narration:
  - step: 1
    text: Three members form a cluster, and m3 becomes its leader.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: A commit of m3's database hangs. m3 goes on leading, and writes through m1 succeed, but m3 applies nothing.
    when: { kind: action.applied, action.kind: slow-disk }
  - step: 3
    text: m4 is added through m1. On m3 the change only waits in the apply queue, yet m3 tells Raft that it is applied.
    when: { kind: action.applied, action.kind: join, action.machine: m4 }
  - step: 4
    text: Raft therefore accepts a second change. m1 and m2 now count five voters, and m3 still counts three.
    when: { kind: action.applied, action.kind: join, action.machine: m5 }
  - step: 5
    text: The network splits. m2, m4 and m5 are three of five, and elect m2. m1 and m3 are two of three, so m3 goes on leading.
    when: { kind: action.applied, action.kind: partition }
  - step: 6
    text: Both sides acknowledge a write to /owner.
    when: { kind: action.applied, action.id: right }
  - step: 7
    text: After the partition, m2 reads the earlier value. The later write is lost.
    when: { kind: fault.healed, action.kind: partition }
takeaway: Before each membership change, check that the leader has applied the previous one.
duration: 84s
