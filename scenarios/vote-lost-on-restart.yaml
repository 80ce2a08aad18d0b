title: A vote is forgotten in a restart, and one term has two leaders
why: A vote is a promise for one term. etcd 0.4 does not write it down.
source: etcd 0.4.9, goraft (term and vote are kept in memory only); reported as coreos/bugs 93
edition: "0.4"
seed: "5"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
steps:
  - at: 0s
    do:
      start:
        machine: m1
        args: &m1 [-name, m1, -addr, "10.10.10.1:4001", -peer-addr, "10.10.10.1:7001", -max-retry-attempts, "1"]
  - at: 2s
    do:
      start:
        machine: m2
        args: [-name, m2, -addr, "10.10.10.2:4001", -peer-addr, "10.10.10.2:7001", -peers, "10.10.10.1:7001"]
  - at: 4s
    do:
      start:
        machine: m3
        args: &m3 [-name, m3, -addr, "10.10.10.3:4001", -peer-addr, "10.10.10.3:7001", -peers, "10.10.10.1:7001", -max-retry-attempts, "1"]
  # m2's clock runs fast and m3 hears the last message of m1 late: m2 is the first to miss its leader.
  - { at: 19s, do: { skew: { machine: m2, drift: 100000 } } }
  - { at: 19s, do: { skew: { machine: m3, drift: -100000 } } }
  - { at: 19s, do: { delay-reply: { from: m2, method: POST, path: /vote, by: 165ms } } }
  - { at: 19.94s, do: { pause: m3 } }
  - { at: 20s, do: { kill: m1 } }
  - { at: 20.13s, do: { resume: m3 } }
  - { at: 20.36s, do: { kill: { machine: m3, signal: SIGKILL } } }
  - { at: 21s, do: { partition: [[m2], [m1, m3, discovery]] } }
  - { at: 21s, do: { skew: { machine: m2 } } }
  - { at: 21s, do: { skew: { machine: m3 } } }
  - { at: 22s, do: { start: { machine: m1, args: *m1 } } }
  - { at: 22s, do: { start: { machine: m3, args: *m3 } } }
  - { at: 40s, do: heal }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { by: 21s, event: { kind: raft.voted, machine: m3, term: 1 } }
  - { by: 21s, event: { kind: raft.became-leader, machine: m2, term: 1 } }
  - { by: 30s, event: { kind: raft.became-leader, machine: { matches: "m1|m3" }, term: 1 } }
  - { by: 30s, violated: election-safety }
  - { by: 30s, violated: log-matching }
  - { by: 45s, event: { kind: process.exited, program: etcd, code: 2 } }
  - { by: 45s, event: { kind: journal.line, text: { matches: leader.elected.at.same.term.1 } } }
story:
  - step: 1
    say: m1 leads, m2 and m3 follow.
    when: { kind: process.started, machine: m1, program: etcd }
    known: true
  - step: 2
    say: m1 is killed. m2 misses it first, and asks for votes in term 1.
    when: { kind: action.applied, does.kind: kill }
    clauses:
      - { text: asks for votes, when: { kind: raft.became-candidate, machine: m2 } }
  - step: 3
    say: m3 gives m2 its vote. It does not store that on its disk.
    when: { kind: raft.voted, machine: m3, term: 1 }
  - step: 4
    say: m3 is killed at once. m2 leads term 1, but no member follows it.
    when: { kind: action.applied, does.kind: kill }
    clauses:
      - { text: m2 leads term 1, when: { kind: raft.became-leader, machine: m2 } }
  - step: 5
    say: m1 and m3 start again, cut off from m2. They know nothing of term 1, so they elect a second leader for it.
    when: { kind: action.applied, does.kind: start }
    clauses:
      - { text: elect a second leader, when: { kind: raft.became-leader, machine: { matches: "m1|m3" }, term: 1 } }
  - step: 6
    say: The network works again. Two leaders of one term meet, and etcd crashes.
    when: { kind: action.applied, does.kind: heal }
    clauses:
      - { text: etcd crashes, when: { kind: process.exited, code: 2 } }
remember: A vote must be on the disk before it is given.
ends: 60s
