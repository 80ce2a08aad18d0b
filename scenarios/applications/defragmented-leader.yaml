title: Defragmenting the leader ends leases that are being renewed
description: A defragmentation takes 30 seconds. Does it matter whether the member is the leader?
source: etcd issues 13313 and 15477; measured on 3.4.23 to 3.7.1
etcd-version: "3.6"
cluster: 3
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 9s, slow-disk: { machine: m1, by: 30s, file: defrag } }
  - { at: 10s, etcdctl: { run: lease grant 10, to: m2 }, as: first }
  - { at: 11s, etcdctl: { run: put /owner a --lease=$first, to: m2 } }
  - { at: 11s, etcdctl: { run: lease keep-alive $first, to: m2 }, allow-failure: true }
  - { at: 15s, etcdctl: { run: defrag --command-timeout=1m, to: m1 } }
  - { at: 16s, etcdctl: { run: put /other 1, to: m2 } }
  - { at: 40s, etcdctl: { run: get /owner --print-value-only, to: m2 }, as: lost }
  - { at: 50s, etcdctl: { run: lease grant 10, to: m2 }, as: second }
  - { at: 51s, etcdctl: { run: put /owner b --lease=$second, to: m2 } }
  - { at: 51s, etcdctl: { run: lease keep-alive $second, to: m2 } }
  - { at: 54s, etcdctl: move-leader $m3, as: move }
  - { at: 55s, etcdctl: { run: defrag --command-timeout=1m, to: m1 } }
  - { at: 56s, etcdctl: { run: put /other 2, to: m2 } }
  - { at: 80s, etcdctl: { run: get /owner --print-value-only, to: m2 }, as: kept }
expect:
  - { at: 40s, leader: m1, healthy: false }
  - { at: 41s, response: lost, output: "" }
  - { at: 81s, response: kept, output: b }
  - { at: 88s, healthy: true }
narration:
  - step: 1
    text: A client owns a key under a lease of ten seconds, which it renews through m2. The leader is m1.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: m1 is defragmented. It goes on leading, and a write through m2 succeeds, but m1 cannot apply that write.
    when: { kind: backend.blocked, machine: m1 }
  - step: 3
    text: A leader renews a lease only once it has applied all committed entries, so the renewals fail. The lease expires, and its key is deleted.
    when: { kind: lease.expired }
  - step: 4
    text: The client starts again with a new lease. This time the operator moves the leadership to m3 first.
    when: { kind: action.applied, action.id: second }
  - step: 5
    text: m1 is blocked for just as long, but m3 renews the lease, and the key survives.
    when: { kind: backend.blocked, machine: m1 }
takeaway: Move the leadership away from a member before you defragment it, and keep its clients on other members meanwhile.
duration: 88s
