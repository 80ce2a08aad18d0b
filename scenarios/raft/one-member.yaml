title: An empty single-member cluster
description: One member is enough for experiments.
source: etcd 3.4 as measured; a fresh member to send requests to
etcd-version: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
steps:
  - at: 0s
    start:
      machine: m1
      flags: [--enable-v2=true, --initial-cluster, "default=http://10.10.10.1:2380", --listen-peer-urls, &peer "http://10.10.10.1:2380", --initial-advertise-peer-urls, *peer, --listen-client-urls, &client "http://10.10.10.1:2379", --advertise-client-urls, *client]
expect:
  - { by: 5s, leader: m1, members: [m1] }
  - { at: 10s, event: { kind: server.listening, machine: m1 } }
  - { always: election-safety }
narration:
  - step: 1
    text: etcd is configured as the only member, so it does not wait for any peers.
    when: { kind: process.started, machine: m1, program: etcd }
  - step: 2
    text: Its own vote is a majority (a quorum), so it elects itself leader.
    when: { kind: raft.became-candidate, machine: m1 }
    clauses:
      - { text: elects itself leader, when: { kind: raft.became-leader, machine: m1 } }
takeaway: A single member is a complete cluster, but it cannot tolerate any failure.
duration: 10s
