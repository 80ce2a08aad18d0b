title: Every machine advertises 127.0.0.1 as its peer address
description: Each machine advertises the loopback address to its peers. A test on the machine itself suggests that it works.
source: etcd issues 2710, 3468, 5759 and 6734; etcd 0.4.9 as measured
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
cluster: { size: 2, boot-at: [0s, 4s], user-data: user-data/loopback-address.cloud-config.yaml }
steps:
  - { at: 20s, curl: { url: "http://127.0.0.1:7001/version", from: m1, timeout: 3s }, as: on-m1 }
  - { at: 21s, curl: { url: "http://127.0.0.1:7001/version", from: m2, timeout: 3s }, as: on-m2 }
expect:
  - { by: 3s, leader: m1 }
  - { by: 15s, exit-code: 1, on: m2 }
  - { at: 22s, response: on-m1, status: 200 }
  - { at: 22s, response: on-m2, failure: refused }
  - { at: 24s, members: [m1], on: m1 }
  - { at: 25s, healthy: false }
narration:
  - step: 1
    text: m1 registers 127.0.0.1 as its peer address and bootstraps the cluster.
    when: { kind: machine.powered-on, machine: m1 }
    clauses:
      - { text: bootstraps the cluster, when: { kind: cluster.created, machine: m1 } }
  - step: 2
    text: m2 registers too, and finds the peer address 127.0.0.1. But on m2, that address is m2 itself.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: finds the peer address 127.0.0.1, when: { kind: discovery.peers-listed, machine: m2 } }
  - step: 3
    text: So m2 tries to join through itself, fails, and exits.
    when: { kind: cluster.join-failed, machine: m2 }
    clauses:
      - { text: and exits, when: { kind: process.exited, machine: m2 } }
  - step: 4
    text: On m1, curl gets a response from 127.0.0.1. That proves nothing, because the request never leaves m1.
    when: { kind: action.applied, action.id: on-m1 }
    clauses:
      - { text: gets a response, when: { kind: client.responded, id: on-m1 } }
  - step: 5
    text: On m2 the same request fails. A peer address must be reachable from all other machines.
    when: { kind: action.applied, action.id: on-m2 }
    clauses:
      - { text: the same request fails, when: { kind: client.failed, id: on-m2 } }
takeaway: On every machine, 127.0.0.1 is that machine itself. Fix the peer address; a new token alone does not help.
duration: 25s
