title: A firewall blocks the peer port
description: m1 is running, but no other machine can join it. Is the problem m1 or the network?
source: CoreOS cluster discovery, "Stale Tokens"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
network:
  firewall:
    - { to: m1, port: 7001, action: drop }
cluster: { size: 3, boot-at: [0s, 4s, 24s], user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 18s, curl: { url: "http://10.10.10.1:4001/version", from: m2, timeout: 3s }, as: client-port }
  - { at: 18.5s, curl: { url: "http://10.10.10.1:7001/version", from: m2, timeout: 3s }, as: peer-port }
  - { at: 22s, firewall: { to: m1, port: 7001, action: reject } }
  - { at: 40s, firewall: { to: m1, port: 7001, action: accept } }
  - { at: 40s, curl: { url: "http://10.10.10.1:7001/version", from: m2, timeout: 3s }, as: opened }
expect:
  - { by: 3s, leader: m1 }
  - { by: 18s, exit-code: 1, on: m2 }
  - { by: 18s, journal: i/o timeout, on: m2, source: etcd }
  - { at: 22s, response: client-port, status: 200, body: etcd 0.4.9 }
  - { at: 22s, response: peer-port, failure: dial-timeout }
  - { at: 23s, diagnosis: firewall, on: m2 }
  - { by: 40s, journal: connection refused, on: m3, source: etcd }
  - { by: 40s, event: { kind: http.failed, machine: m3, to: m1, failure: refused } }
  - { at: 39s, registry: [m1, m2, m3], members: [m1], leader: m1 }
  - { at: 39s, diagnosis: firewall, on: m3 }
  - { at: 42s, response: opened, status: 200 }
  - { by: 65s, leader: m1, followers: [m2, m3] }
  - { never: { diagnosis: firewall, on: m1 } }
  - { never: { diagnosis: stale-token } }
  - { never: { diagnosis: unreachable-peer-address } }
narration:
  - step: 1
    text: m1 bootstraps the cluster. A firewall drops all packets to its peer port, 7001, which members use to talk to each other.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m2 finds m1's peer address, but the connection times out, as if m1 were down.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: the connection times out, when: { kind: http.failed, machine: m2 } }
  - step: 3
    text: After three attempts m2's etcd exits. Its log shows timeouts, just as with a stale token.
    when: { kind: discovery.failed, machine: m2 }
  - step: 4
    text: Is m1 down? From m2, curl gets a response on the client port, 4001.
    when: { kind: action.applied, action.id: client-port }
    clauses:
      - { text: curl gets a response, when: { kind: client.responded, id: client-port } }
  - step: 5
    text: On port 7001 curl times out. So m1 is up, and only the peer port is blocked.
    when: { kind: action.applied, action.id: peer-port }
    claims: [coreos/curl-each-address]
    clauses:
      - { text: curl times out, when: { kind: client.failed, id: peer-port } }
  - step: 6
    text: Now the firewall rejects connections instead of dropping packets. To m3, it looks as if m1 were not running etcd.
    when: { kind: action.applied, action.kind: firewall }
  - step: 7
    text: The port is opened, and both machines join on their next attempt.
    when: { kind: action.applied, action.kind: firewall }
    clauses:
      - { text: both machines join, when: { kind: cluster.join-accepted, machine: m3 } }
takeaway: In etcd's log, a port that a firewall drops looks like a dead machine. Test each port with curl.
duration: 70s
