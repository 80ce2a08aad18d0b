title: One lost response makes a fresh discovery token unusable
description: A discovery token is fresh and has never bootstrapped a cluster. Yet discovery fails on every machine. Why?
source: CoreOS cluster discovery, "Stale Tokens"; etcd issue 1006
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
cluster: { size: 2, boot-at: [1s, 5s], user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 0s, drop-response: { from: m1, method: PUT, path: "*/_state", nth: 1 } }
expect:
  - { by: 5s, exit-code: 1, on: m1 }
  - { by: 5s, journal: Discovery found an initialized cluster but no reachable peers are registered, on: m1, source: etcd }
  - { by: 15s, exit-code: 1, on: m2 }
  - { at: 15s, diagnosis: token-state-without-cluster, on: m1 }
  - { at: 15s, discovery-state: started, registry: [m1, m2], leader: none }
  - { always: { event: { kind: cluster.created, machine: m1 }, count: 0 } }
  - { always: { event: { kind: cluster.created, machine: m2 }, count: 0 } }
narration:
  - step: 1
    text: m1 is the first machine to use a fresh token. The network will drop one response to it.
    when: { kind: action.applied, action.kind: tamper-response }
  - step: 2
    text: m1 sends the request to create the _state key. The discovery service creates the key, but the response is lost.
    when: { kind: http.requested, machine: m1, path: { contains: _state } }
  - step: 3
    text: m1 retries. The _state key now exists and does not record its creator, so m1 concludes that another machine has bootstrapped the cluster.
    when: { kind: http.requested, machine: m1, path: { contains: _state } }
  - step: 4
    text: But no other peer address is registered. m1 can neither join nor bootstrap, so it exits.
    when: { kind: http.responded, machine: m1, body: { contains: nodes } }
    clauses:
      - { text: it exits, when: { kind: process.exited, machine: m1 } }
  - step: 5
    text: m2 finds only m1's peer address, where etcd is not running. No machine can use this token any more.
    when: { kind: machine.powered-on, machine: m2 }
takeaway: In etcd 0.4, one lost response can make a fresh token unusable. Generate a new discovery URL.
duration: 15s
