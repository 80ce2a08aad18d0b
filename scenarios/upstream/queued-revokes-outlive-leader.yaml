title: A deposed leader goes on revoking leases that its successor renews
description: The leader is cut off for four seconds, just before some leases expire. Can a lease end although it is being renewed?
etcd-version: "3.6"
expected-failure: queued-revokes-outlive-leader
# Real etcd revokes 16 leases at a time, so it needs 17 leases in place of these two.
limits: { pending-revokes: 1 }
cluster: 3
steps:
  - { at: 6s, etcdctl: move-leader $m2 }
  - { at: 7s, etcdctl: lease grant 10, as: first }
  - { at: 8s, etcdctl: lease grant 10, as: second }
  # A new leader gives all leases the same deadline.
  - { at: 9s, etcdctl: move-leader $m1 }
  - { at: 11s, etcdctl: { run: put /first 1 --lease=$first, to: m1 } }
  - { at: 11s, etcdctl: { run: put /second 2 --lease=$second, to: m1 } }
  - { at: 19.7s, partition: [[m1], [m2, m3]], duration: 4s }
  - { at: 24s, etcdctl: { run: lease keep-alive $first, to: m2 } }
  - { at: 24s, etcdctl: { run: lease keep-alive $second, to: m2 }, as: renewals }
  - { at: 29s, etcdctl: { run: get --prefix / --print-value-only, to: m2 }, as: read }
expect:
  - { at: 25s, response: renewals, output: { contains: keepalived with TTL(10) } }
  - { at: 30s, response: read, output: "1" }
narration:
  - step: 1
    text: Two keys are attached to leases with a TTL of ten seconds. The leader is m1.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: m1 is cut off, and both leases expire there. It proposes the first revocation, which cannot commit. The second waits for its turn.
    when: { kind: action.applied, action.kind: partition }
  - step: 3
    text: The other members have elected a leader, and m1 follows it. Clients renew both leases for ten seconds.
    when: { kind: fault.healed }
  - step: 4
    text: The first revocation times out, so m1 proposes the second. Raft forwards it to the leader, and the renewed lease ends.
    when: { kind: kv.changed, key: /second, operation: delete }
takeaway: A lease can end before its TTL, so fence each write that depends on one.
duration: 30s
