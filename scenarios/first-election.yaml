title: "Leader election: three members choose a leader"
description: etcd keeps copies of its data on several machines, the members. They agree through the Raft algorithm, which first needs a leader.
source: the Raft paper, section 5.2
etcd-version: "3.6"
# Any seed works. With this one, the first vote that is cast is also the first to arrive.
seed: "3"
start: 2025-06-02T09:00:00Z
# These flags give the election of the Raft paper, and let m1 time out first with any seed.
cluster: { size: 3, flags: [--pre-vote=false, --initial-election-tick-advance=false, --election-timeout=5000] }
machines:
  - { name: m1, etcd: { flags: [--election-timeout=1000] } }
steps:
  - { at: 7s, select: { role: followers, as: others } }
expect:
  - { at: 7s, leader: m1, followers: [m2, m3] }
  - { at: 8s, event: { kind: raft.became-candidate }, count: 1 }
narration:
  - step: 1
    text: Three members start as followers. Each waits for a leader until its election timeout, a random time. Here, that of m1 is set shorter.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    show: [timers]
  - step: 2
    text: m1 times out first, and becomes a candidate. It starts the next term, a numbered period, and votes for itself.
    when: { kind: raft.became-candidate, machine: m1 }
    show: [terms, votes]
    clauses:
      - { text: becomes a candidate }
  - step: 3
    text: m1 asks the others, and the first of them votes for it. Each member has only one vote per term.
    when: { kind: raft.voted, machine: others }
    show: [terms, votes]
    clauses:
      - { text: the first of them votes for it }
  - step: 4
    ask: How many of the three votes does m1 need, with its own?
    choices:
      - text: One
        why: Then every member could elect itself, and one term could have three leaders.
      - text: Two
        correct: true
        why: No other candidate can get two as well, because there are only three votes.
      - text: Three
        why: Then one failed member would prevent every election. A majority is enough.
    text: Two votes of three are a majority (a quorum), so m1 becomes the leader of this term.
    when: { kind: raft.became-leader, machine: m1 }
    show: [terms, votes]
    clauses:
      - { text: m1 becomes the leader }
    what-ifs:
      - label: m1 loses power before its timeout
        do: { at: 1.5s, crash: m1 }
        text: The timeout of another member ends, later. It is elected instead, because two of three are still a quorum.
        clauses:
          - { text: It is elected instead, when: { kind: raft.became-leader, machine: { matches: "^m[23]$" } } }
      - label: m2 and m3 lose power before they vote
        do: { at: 1.5s, crash: [m2, m3] }
        text: m1 becomes a candidate, but one vote of three is no quorum. So it tries again in the next term, and never leads.
        clauses:
          - { text: becomes a candidate, when: { kind: raft.became-candidate, machine: m1 } }
          - { text: tries again in the next term, when: { kind: raft.became-candidate, machine: m1, term: 10 } }
  - step: 5
    text: The followers hear from their leader. Ten times a second, it now sends them a message (a heartbeat) that restarts their timeouts.
    when: { kind: raft.leader-changed, machine: others, peerMachine: m1 }
    show: [timers, heartbeats]
    clauses:
      - { text: The followers hear from their leader }
takeaway: A member leads a term only with the votes of a majority. Each member votes once per term, so a term has at most one leader.
duration: 8s
