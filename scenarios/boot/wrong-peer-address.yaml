title: The first machine advertises an unreachable peer address
description: Most machines have a private and a public address. etcd advertises the peer address that you configure, without testing it.
source: CoreOS cluster discovery, "Setting Peer Addresses Correctly"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, region: here, private-ipv4: 10.10.10.1, public-ipv4: 203.0.113.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, region: there, private-ipv4: 10.10.10.2, public-ipv4: 203.0.113.2, boot-at: 4s, user-data: user-data/public-address.cloud-config.yaml }
steps:
  - { at: 18.5s, curl: { url: "http://10.10.10.1:7001/version", from: m2, timeout: 3s }, as: private }
  - { at: 18.5s, curl: { url: "http://203.0.113.1:7001/version", from: m2, timeout: 3s }, as: public }
expect:
  - { by: 3s, leader: m1, members: [m1] }
  - { by: 18s, exit-code: 1, on: m2 }
  - { by: 18s, journal: i/o timeout, on: m2, source: etcd }
  - { at: 22s, response: private, failure: dial-timeout }
  - { at: 22s, response: public, status: 200, body: "2" }
  - { at: 22s, registry: [m1, m2], leader: m1, members: [m1] }
  - { at: 22s, diagnosis: unreachable-peer-address, on: m2 }
  - { never: { diagnosis: unreachable-peer-address, on: m1 } }
  - { never: { diagnosis: stale-token } }
  - { never: { diagnosis: firewall } }
  - { always: { event: { kind: cluster.join-accepted }, count: 0 } }
narration:
  - step: 1
    text: m1 registers its private address as its peer address and bootstraps the cluster. It looks healthy.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m2 is in another region and finds m1's peer address at the discovery URL.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: finds m1's peer address, when: { kind: discovery.peers-listed, machine: m2 } }
  - step: 3
    text: But a private address is reachable only within its own region.
    when: { kind: http.failed, machine: m2 }
    claims: [coreos/private-address]
  - step: 4
    text: After three attempts time out, m2's etcd exits. To m2, it looks as if m1 were down.
    when: { kind: discovery.failed, machine: m2 }
  - step: 5
    text: curl shows the cause. m1's private address times out, but its public address responds.
    when: { kind: action.applied, action.id: private }
    clauses:
      - { text: its public address responds, when: { kind: client.responded, id: public } }
takeaway: etcd advertises whatever peer address you configure. A multi-region cluster needs addresses that every region can reach.
duration: 22s
