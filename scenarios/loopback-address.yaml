title: Every machine gives out the address 127.0.0.1
why: Each machine says that its etcd can be reached at 127.0.0.1. A test on the machine itself confirms it.
source: etcd issues 2710, 3468, 5759 and 6734; etcd 0.4.9 as measured
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/loopback-address.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 4s, user-data: user-data/loopback-address.cloud-config.yaml }
steps:
  - { at: 20s, do: { curl: { url: "http://127.0.0.1:7001/version", via: m1, timeout: 3s } }, as: on-m1 }
  - { at: 21s, do: { curl: { url: "http://127.0.0.1:7001/version", via: m2, timeout: 3s } }, as: on-m2 }
expect:
  - { by: 3s, leader: m1 }
  - { by: 15s, exit: 1, on: m2 }
  - { at: 22s, response: on-m1, status: 200 }
  - { at: 22s, response: on-m2, failure: refused }
  - { at: 24s, members: [m1], on: m1 }
story:
  - step: 1
    say: m1 writes its address on the list, 127.0.0.1, and starts the cluster.
    when: { kind: machine.powered-on, machine: m1 }
    clauses:
      - { text: starts the cluster, when: { kind: cluster.created, machine: m1 } }
  - step: 2
    say: m2 does the same, and finds 127.0.0.1 on the list. But on m2 this is m2 itself.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: finds 127.0.0.1 on the list, when: { kind: discovery.peers-listed, machine: m2 } }
  - step: 3
    say: So m2 calls itself, finds no member there, and ends.
    when: { kind: cluster.join-failed, machine: m2 }
    clauses:
      - { text: and ends, when: { kind: process.exited, machine: m2 } }
  - step: 4
    say: On m1 curl gets an answer from 127.0.0.1. That proves nothing, because m1 asks itself.
    when: { kind: action.applied, does.id: on-m1 }
    clauses:
      - { text: gets an answer, when: { kind: client.responded, id: on-m1 } }
  - step: 5
    say: On m2 it gets none. A machine must name an address at which the others can reach it.
    when: { kind: action.applied, does.id: on-m2 }
    clauses:
      - { text: it gets none, when: { kind: client.failed, id: on-m2 } }
remember: 127.0.0.1 means "myself" on every machine. A new token does not help.
ends: 25s
