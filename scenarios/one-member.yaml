title: A cluster of one, with nothing in it yet
why: To try something out, one member is enough.
source: etcd 3.4 as measured; a fresh member to send requests to
edition: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
steps:
  - at: 0s
    do:
      start:
        machine: m1
        args: [--enable-v2=true, --initial-cluster, "default=http://10.10.10.1:2380", --listen-peer-urls, &peer "http://10.10.10.1:2380", --initial-advertise-peer-urls, *peer, --listen-client-urls, &client "http://10.10.10.1:2379", --advertise-client-urls, *client]
expect:
  - { by: 5s, leader: m1, members: [m1] }
  - { at: 10s, event: { kind: server.listening, machine: m1 } }
  - { always: election-safety }
story:
  - step: 1
    say: etcd is told that it is the only member, so it waits for no other.
    when: { kind: process.started, machine: m1, program: etcd }
  - step: 2
    say: Its own vote is a majority of one, so it elects itself.
    when: { kind: raft.became-candidate, machine: m1 }
    clauses:
      - { text: elects itself, when: { kind: raft.became-leader, machine: m1 } }
remember: One member is a whole cluster. It just cannot lose a machine.
ends: 10s
