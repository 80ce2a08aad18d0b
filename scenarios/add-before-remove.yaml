title: Adding a member while another is down
description: One of three members has failed. What does it cost to add its replacement before removing it?
source: etcd FAQ, "Should I add a member before removing an unhealthy member?"; etcd 3.6.14 as measured
etcd-version: "3.6"
seed: "9"
start: 2025-06-02T09:00:00Z
cluster: 3
steps:
  - { at: 11s, crash: m3 }
  - { at: 15s, etcdctl: { run: member add m4 --learner --peer-urls=http://10.10.10.4:2380, to: m1, from: operator }, as: add-learner }
  - { at: 16s, etcdctl: { run: put /colour green, to: m1, from: operator }, as: with-learner }
  - { at: 17s, etcdctl: { run: member remove $m4, to: m1, from: operator } }
  - { at: 18s, etcdctl: { run: member add m4 --peer-urls=http://10.10.10.4:2380, to: m1, from: operator }, as: add-voter }
  - { at: 19s, join: m4 }
  - { at: 25s, etcdctl: { run: put /colour red, to: m1, from: operator }, as: with-voter }
  - { at: 50s, etcdctl: { run: member remove $m3, to: m1, from: operator }, as: remove }
expect:
  - { at: 17s, response: with-learner, output: OK }
  - { at: 31s, response: with-voter, exit-code: 1, output: { contains: deadline exceeded } }
  - { at: 52s, healthy: true, members: [m1, m2, m4], on: m4 }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster. A majority (the quorum) is two.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m3 loses power. Its connections stay open for minutes, so etcd still accepts new members.
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: An operator adds m4 as a learner, a member that does not vote. The quorum is still two, so a write succeeds.
    when: { kind: action.applied, action.id: add-learner }
    clauses:
      - { text: a write succeeds, when: { kind: etcdctl.exited, id: with-learner, code: 0 } }
  - step: 4
    text: The operator has removed the learner, and adds m4 as a voter instead. The quorum is now three of four, but only two members are running.
    when: { kind: action.applied, action.id: add-voter }
  - step: 5
    text: m4 boots, but first asks each member whether a downgrade is in progress. The answer needs a quorum, so m4 waits for 18 seconds in all, and a write times out.
    when: { kind: machine.powered-on, machine: m4 }
    clauses:
      - { text: a write times out, when: { kind: etcdctl.exited, id: with-voter, code: 1 } }
  - step: 6
    text: m4 has started and restored the quorum, so m3 can be removed. Had m3 been removed first, the quorum would have stayed at two.
    when: { kind: action.applied, action.id: remove }
takeaway: Remove a failed member first, and add its replacement as a learner. A new voter raises the quorum at once, but can take many seconds to start.
duration: 52s
