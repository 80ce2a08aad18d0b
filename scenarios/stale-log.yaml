title: Why a committed write survives an election
description: A write is committed while one member is down. Then the leader fails. Can the member that missed the write become the leader?
source: the Raft paper, section 5.4.1
etcd-version: "3.6"
start: 2025-06-02T09:00:00Z
# m1 wins the first election with any seed, and m3 boots just after m2's first pre-vote request.
cluster: { size: 3, flags: [--initial-election-tick-advance=false, --election-timeout=5000] }
machines:
  - { name: m1, etcd: { flags: [--election-timeout=1000] } }
steps:
  - { at: 10s, crash: m3 }
  - { at: 11s, etcdctl: { run: put /owner alice, to: m1, from: operator }, as: write }
  - { at: 13s, crash: m1 }
  - { at: 13s, when: { kind: raft.became-pre-candidate }, boot: { machine: m3, flags: [--election-timeout=1000] } }
  - { at: 36s, etcdctl: { run: get /owner, to: m3, from: operator }, as: read }
expect:
  - { at: 12s, response: write, output: OK }
  - { never: { event: { kind: raft.became-candidate, machine: m3 } } }
  - { by: 35s, journal: rejected MsgPreVote, on: m2 }
  - { at: 35s, leader: m2, followers: [m3] }
  - { at: 37s, response: read, output: "/owner\nalice" }
  - { at: 37s, healthy: false }
narration:
  - step: 1
    text: m1 is the leader, and all three logs are the same. m2 has a long election timeout, so it is slow to ask for votes.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    show: [logs]
  - step: 2
    text: m3 loses power, and will miss the next write.
    when: { kind: action.applied, action.kind: crash }
    show: [logs]
    clauses:
      - { text: m3 loses power, when: { kind: machine.crashed, machine: m3 } }
  - step: 3
    text: "A client writes alice. The write is committed by one majority: m1 and m2."
    when: { kind: action.applied, action.id: write }
    show: [logs, requests, { majority: [m1, m2], label: majority with alice }]
    clauses:
      - { text: writes alice, when: { kind: etcdctl.exited, id: write, code: 0 } }
  - step: 4
    text: m1 loses power for good. The only majority that can still elect a leader is m2 and m3.
    when: { kind: action.applied, action.kind: crash }
    show: [{ majority: [m1, m2], label: majority with alice }, { majority: [m2, m3], label: majority of voters }]
    clauses:
      - { text: m1 loses power, when: { kind: machine.crashed, machine: m1 } }
    what-ifs:
      - label: m2 loses power as m3 boots
        do: { at: 13.5s, when: { kind: machine.powered-on, machine: m3 }, crash: m2 }
        text: Both members that have alice are down, so m3 asks for votes and gets none. A later read fails instead of missing alice.
        clauses:
          - { text: m3 asks for votes, when: { kind: raft.became-pre-candidate, machine: m3 } }
          - { text: A later read fails, when: { kind: etcdctl.exited, id: read, code: 1 } }
  - step: 5
    text: Alone, m2 has failed to win an election. Now m3 boots with a stale log, which lacks alice, and asks m2 for a pre-vote.
    when: { kind: machine.powered-on, machine: m3, boot: 2 }
    show: [logs, votes]
    clauses:
      - { text: asks m2 for a pre-vote, when: { kind: journal.line, machine: m3, text: { contains: sent MsgPreVote } } }
  - step: 6
    ask: m3's request arrives first. Who will be the next leader?
    choices:
      - text: m2
        correct: true
        why: A voter compares the last entries of the two logs, by term and then by position (index), and m2's is newer.
      - text: m3
        why: Arriving first is not enough. m3 needs the vote of m2, which compares their logs.
      - text: Nobody
        why: Two of three are a quorum, and one of the two has the newer log.
    text: m2 is in both majorities, so it has alice. It refuses, because m3's log is behind its own.
    when: { kind: journal.line, machine: m2, text: { contains: rejected MsgPreVote } }
    show: [votes, last-entries, { majority: [m1, m2], label: majority with alice }, { majority: [m2, m3], label: majority of voters }]
    clauses:
      - { text: It refuses }
  - step: 7
    text: When m2's own request arrives, m3 votes for it, because m2's log is ahead of its own. m2 becomes the leader.
    when: { kind: journal.line, machine: m3, text: { contains: cast MsgPreVote } }
    show: [votes]
    clauses:
      - { text: m3 votes for it, when: { kind: raft.voted, machine: m3 } }
      - { text: m2 becomes the leader, when: { kind: raft.became-leader, machine: m2 } }
  - step: 8
    text: m2 copies the missing entries to m3.
    when: { kind: raft.appended, machine: m3 }
    show: [logs, appends]
    clauses:
      - { text: copies the missing entries to m3 }
  - step: 9
    text: A read through m3 returns alice.
    when: { kind: action.applied, action.id: read }
    show: [requests]
    clauses:
      - { text: returns alice, when: { kind: etcdctl.exited, id: read, code: 0 } }
takeaway: Any two majorities share a member. So every election needs the vote of a member that has each committed entry, and it refuses a candidate without it.
duration: 37s
