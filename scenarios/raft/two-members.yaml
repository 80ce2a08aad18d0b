title: A two-member cluster loses quorum when one member fails
description: One machine can fail, so you run two. Is that more fault tolerant?
source: etcd issues 5940 and 7906
etcd-version: "3.6"
seed: "1"
start: 2025-06-02T09:00:00Z
cluster: 2
steps:
  - { at: 10s, etcdctl: { run: put /owner alice, to: m1, from: operator }, as: both }
  - { at: 12s, crash: m2 }
  - { at: 16s, etcdctl: { run: put /owner carol, to: m1, from: operator }, as: stuck }
  - { at: 22s, etcdctl: { run: get /owner, to: m1, from: operator }, as: read }
  - { at: 28s, boot: m2 }
  - { at: 36s, etcdctl: { run: put /owner bob, to: m1, from: operator }, as: after }
expect:
  - { at: 11s, response: both, output: OK }
  - { always: { leader: none }, since: 15s, until: 28s }
  - { at: 22s, response: stuck, exit-code: 1, output: { contains: deadline exceeded } }
  - { at: 28s, response: read, exit-code: 1, output: { contains: deadline exceeded } }
  - { at: 37s, response: after, output: OK }
narration:
  - step: 1
    text: Two members form a cluster. A majority (the quorum) is two of two, so every write needs both.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m2 loses power. m1 alone can neither be elected nor stay the leader.
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: A write times out, and so does a default read, although m1 has all the data.
    when: { kind: action.applied, action.id: stuck }
    clauses:
      - { text: A write times out, when: { kind: etcdctl.exited, id: stuck, code: 1 } }
      - { text: so does a default read, when: { kind: etcdctl.exited, id: read, code: 1 } }
  - step: 4
    text: Writes succeed only when m2 is back. With a third member, the two survivors would have been a quorum.
    when: { kind: machine.powered-on, machine: m2, boot: 2 }
    clauses:
      - { text: Writes succeed, when: { kind: etcdctl.exited, id: after, code: 0 } }
takeaway: Two members are less available than one. If either fails, no write is committed.
duration: 37s
