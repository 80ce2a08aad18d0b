title: Adding a member while another is down
description: One of three members has failed, and its replacement is slow to start. Does it matter whether you remove or add first?
source: etcd FAQ, "Should I add a member before removing an unhealthy member?"; etcd 3.6.14 as measured
etcd-version: "3.6"
seed: "9"
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 10s, crash: m3 }
  - { at: 15s, etcdctl: { run: member remove $m3, to: m1, from: operator }, as: remove-first }
  - { at: 16s, etcdctl: { run: member add m4 --peer-urls=http://10.10.10.4:2380, to: m1, from: operator }, as: add-second }
  - { at: 17s, etcdctl: { run: put /owner alice, to: m1, from: operator }, as: two-of-three }
  - { at: 18s, join: m4 }
  - { at: 28s, crash: m2 }
  - { at: 33s, etcdctl: { run: member add m5 --peer-urls=http://10.10.10.5:2380, to: m1, from: operator }, as: add-first }
  - { at: 37s, etcdctl: { run: put /owner bob, to: m1, from: operator, timeout: 2s }, as: two-of-four }
  - { at: 40s, etcdctl: { run: member remove $m2, to: m1, from: operator, timeout: 2s }, as: remove-second }
expect:
  - { at: 14.9s, healthy: false }
  - { at: 18s, response: two-of-three, output: OK }
  - { at: 27s, healthy: true, members: [m1, m2, m4], on: m4 }
  - { at: 36s, response: add-first, output: { contains: added to cluster } }
  - { at: 40s, response: two-of-four, exit-code: 1, output: { contains: deadline exceeded } }
  - { at: 43s, response: remove-second, exit-code: 1, output: { contains: deadline exceeded } }
  - { at: 43s, leader: none, healthy: false }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster. A majority (the quorum) is two.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m3 fails. The operator first removes it, and then adds its replacement, m4.
    when: { kind: action.applied, action.kind: crash }
    clauses:
      - { text: first removes it, when: { kind: etcdctl.exited, id: remove-first, code: 0 } }
      - { text: then adds its replacement, when: { kind: etcdctl.exited, id: add-second, code: 0 } }
  - step: 3
    text: m1 and m2 are two of three, a quorum, so a write succeeds even before m4 starts. This is the safe order.
    when: { kind: action.applied, action.id: two-of-three }
    clauses:
      - { text: a write succeeds, when: { kind: etcdctl.exited, id: two-of-three, code: 0 } }
      - { text: m4 starts, when: { kind: server.listening, machine: m4 } }
  - step: 4
    text: Later, m2 fails too. Its replacement, m5, is not ready to start.
    when: { kind: action.applied, action.kind: crash }
  - step: 5
    ask: This time the operator adds m5 before removing m2. Will a write succeed?
    text: etcd accepts m5, because it can take minutes to notice that m2 is down. The quorum is now three of four, but only two members are running, so a write times out.
    when: { kind: action.applied, action.id: add-first }
    clauses:
      - { text: etcd accepts m5, when: { kind: etcdctl.exited, id: add-first, code: 0 } }
      - { text: a write times out, when: { kind: etcdctl.exited, id: two-of-four, code: 1 } }
  - step: 6
    ask: Can the operator repair the mistake by removing m2 now?
    text: Removing m2, or m5 again, is a log entry that needs the same quorum, so it times out too. The cluster is unavailable until m2 or m5 runs.
    when: { kind: action.applied, action.id: remove-second }
    clauses:
      - { text: it times out too, when: { kind: etcdctl.exited, id: remove-second, code: 1 } }
takeaway: Remove a failed member before you add its replacement. A new voting member raises the quorum at once, and without a quorum the change cannot be undone.
duration: 43s
