title: A learner cannot be promoted until it has caught up
description: More members make a cluster more fault tolerant. Is that true from the moment a member is added?
source: etcd 3.4.23 as measured
etcd-version: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
  - { name: m4, private-ipv4: 10.10.10.4, bare: true }
steps:
  # m1 is already campaigning when m2 starts, so m1 becomes the leader with any seed.
  - at: 0s
    start:
      machine: m1
      env: &cluster { ETCD_INITIAL_CLUSTER: "m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380" }
      flags: [--name, m1, --listen-peer-urls, &p1 "http://10.10.10.1:2380", --initial-advertise-peer-urls, *p1, --listen-client-urls, &c1 "http://10.10.10.1:2379", --advertise-client-urls, *c1]
  - at: 3.5s
    start:
      machine: m2
      env: *cluster
      flags: [--name, m2, --listen-peer-urls, &p2 "http://10.10.10.2:2380", --initial-advertise-peer-urls, *p2, --listen-client-urls, &c2 "http://10.10.10.2:2379", --advertise-client-urls, *c2]
  - at: 6s
    start:
      machine: m3
      env: *cluster
      flags: [--name, m3, --listen-peer-urls, &p3 "http://10.10.10.3:2380", --initial-advertise-peer-urls, *p3, --listen-client-urls, &c3 "http://10.10.10.3:2379", --advertise-client-urls, *c3]
  - { at: 15s, etcdctl: { run: member add m4 --peer-urls=http://10.10.10.4:2380 --learner, from: m1 }, as: add }
  - { at: 20s, etcdctl: { run: member promote $m4, from: m1 }, as: too-early }
  - { at: 22s, join: m4 }
  - { at: 28s, etcdctl: { run: member promote $m4, from: m1 }, as: promote }
  - { at: 30s, etcdctl: { run: member list, from: m1 }, as: list }
expect:
  - { at: 14s, leader: m1, followers: [m2, m3] }
  - { at: 16s, response: add, exit-code: 0, output: { contains: added to cluster } }
  - { at: 21s, response: too-early, exit-code: 1, output: { contains: can only promote a learner member which is in sync with leader } }
  - { at: 29s, response: promote, exit-code: 0, output: { contains: promoted in cluster } }
  - { at: 27s, healthy: false }
  - { at: 31s, healthy: true }
  - { at: 31s, response: list, output: { contains: "started, m4, http://10.10.10.4:2380, http://10.10.10.4:2379, false" } }
narration:
  - step: 1
    text: A fourth machine, m4, is to join a cluster of three. As a voting member it would raise the majority (the quorum) to three before it has any data.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: Until m4 caught up, losing one other member would then block all writes. So the operator adds m4 as a learner, a member that does not vote.
    when: { kind: action.applied, action.id: add }
  - step: 3
    text: The operator tries to promote m4 too early. The request is rejected, because m4 has not caught up.
    when: { kind: action.applied, action.id: too-early }
  - step: 4
    text: m4 starts, and the leader replicates its log to it.
    when: { kind: process.started, machine: m4, program: etcd }
  - step: 5
    text: Seconds later m4 has caught up. It is promoted to a voting member.
    when: { kind: action.applied, action.id: promote }
takeaway: A new voting member counts towards the quorum size before it has any data. Add it as a learner first.
duration: 32s
