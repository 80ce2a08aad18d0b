title: A vote lost on restart gives one term two leaders
description: Raft allows each member one vote per term, so a vote must survive a restart. etcd 0.4 does not persist it.
source: etcd 0.4.9, goraft (term and vote are kept in memory only); reported as coreos/bugs 93
etcd-version: "0.4"
# With this seed, m3 is killed after it votes and before m2 receives the vote.
seed: "5"
fixed-seed: true
start: 2014-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
steps:
  - at: 0s
    start:
      machine: m1
      flags: &m1 [-name, m1, -addr, "10.10.10.1:4001", -peer-addr, "10.10.10.1:7001", -max-retry-attempts, "1"]
  - at: 2s
    start:
      machine: m2
      flags: [-name, m2, -addr, "10.10.10.2:4001", -peer-addr, "10.10.10.2:7001", -peers, "10.10.10.1:7001"]
  - at: 4s
    start:
      machine: m3
      flags: &m3 [-name, m3, -addr, "10.10.10.3:4001", -peer-addr, "10.10.10.3:7001", -peers, "10.10.10.1:7001", -max-retry-attempts, "1"]
  # m2's clock runs fast and m1's last heartbeat reaches m3 late, so m2's election timeout elapses first.
  - { at: 19s, clock-skew: { machine: m2, drift: 100000 } }
  - { at: 19s, clock-skew: { machine: m3, drift: -100000 } }
  - { at: 19s, delay-response: { from: m2, method: POST, path: /vote, by: 165ms } }
  - { at: 19.94s, pause: m3 }
  - { at: 20s, kill: m1 }
  - { at: 20.13s, resume: m3 }
  - { at: 20.36s, kill: { machine: m3, signal: SIGKILL } }
  - { at: 21s, partition: [[m2], [m1, m3]] }
  - { at: 21s, clock-skew: { machine: m2, drift: 0 } }
  - { at: 21s, clock-skew: { machine: m3, drift: 0 } }
  - { at: 22s, start: { machine: m1, flags: *m1 } }
  - { at: 22s, start: { machine: m3, flags: *m3 } }
  - { at: 40s, heal: true }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { by: 20.36s, event: { kind: raft.voted, machine: m3, term: 1 } }
  - { by: 21s, event: { kind: raft.became-leader, machine: m2, term: 1 } }
  - { by: 30s, event: { kind: raft.became-leader, machine: { matches: "m1|m3" }, term: 1 } }
  - { by: 30s, violated: election-safety }
  - { by: 30s, violated: log-matching }
  - { by: 45s, event: { kind: process.exited, program: etcd, code: 2 } }
  - { by: 45s, event: { kind: journal.line, text: { matches: leader.elected.at.same.term.1 } } }
  - { at: 60s, healthy: false }
narration:
  - step: 1
    text: m1 is the leader, and m2 and m3 are followers. To force a rare order of events, m2's clock runs fast, m3's runs slow, m3 pauses briefly, and its vote will be delayed.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: m1 is killed. m2's election timeout elapses first, and it requests votes for term 1.
    when: { kind: action.applied, action.kind: kill }
    clauses:
      - { text: requests votes, when: { kind: raft.became-candidate, machine: m2 } }
  - step: 3
    text: m3 votes for m2, but does not write the vote to disk.
    when: { kind: raft.voted, machine: m3, term: 1 }
  - step: 4
    text: m3 is killed immediately. m2 becomes the leader for term 1, with no followers.
    when: { kind: action.applied, action.kind: kill }
    clauses:
      - { text: m2 becomes the leader for term 1, when: { kind: raft.became-leader, machine: m2 } }
  - step: 5
    text: m1 and m3 restart, partitioned from m2. They have no record of term 1, so they elect a second leader for it.
    when: { kind: action.applied, action.kind: start }
    clauses:
      - { text: elect a second leader, when: { kind: raft.became-leader, machine: { matches: "m1|m3" }, term: 1 } }
  - step: 6
    text: The partition heals. A leader hears from another leader of the same term, and etcd crashes.
    when: { kind: action.applied, action.kind: heal }
    clauses:
      - { text: etcd crashes, when: { kind: process.exited, code: 2 } }
takeaway: A member must persist its term and vote before it responds to a vote request.
duration: 60s
