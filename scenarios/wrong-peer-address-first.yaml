title: The first machine advertises an unreachable peer address
description: Most machines have a private and a public address. etcd advertises the peer address that you configure, without testing it.
source: CoreOS cluster discovery, "Setting Peer Addresses Correctly"
etcd-version: "0.4"
# The time at which the last attempt fails depends on this seed.
seed: "1"
fixed-seed: true
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, region: here, private-ipv4: 10.10.10.1, public-ipv4: 203.0.113.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, region: there, private-ipv4: 10.10.10.2, public-ipv4: 203.0.113.2, boot-at: 4s, user-data: user-data/public-address.cloud-config.yaml }
  - { name: m3, region: there, private-ipv4: 10.10.10.3, public-ipv4: 203.0.113.3, boot-at: 8s, user-data: user-data/public-address.cloud-config.yaml }
steps:
  - { at: 31s, curl: { url: "http://10.10.10.1:7001/version", from: m2, timeout: 3s }, as: private }
  - { at: 31s, curl: { url: "http://203.0.113.1:7001/version", from: m2, timeout: 3s }, as: public }
expect:
  - { by: 3s, leader: m1, members: [m1] }
  - { by: 20s, exit-code: 1, on: m2 }
  - { by: 30s, exit-code: 1, on: m3 }
  - { by: 20s, journal: i/o timeout, on: m2, source: etcd }
  - { at: 35s, response: private, failure: dial-timeout }
  - { at: 35s, response: public, status: 200, body: "2" }
  - { at: 35s, registry: [m1, m2, m3], leader: m1, members: [m1] }
  - { at: 35s, diagnosis: unreachable-peer-address, on: m1 }
  - { never: { diagnosis: unreachable-peer-address, on: m2 } }
  - { never: { diagnosis: unreachable-peer-address, on: m3 } }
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
    text: m3 is in m2's region and can reach it, but etcd is not running there. So m3's etcd exits too.
    when: { kind: discovery.failed, machine: m3 }
  - step: 6
    text: curl shows the cause. m1's private address times out, but its public address responds.
    when: { kind: action.applied, action.id: private }
    clauses:
      - { text: its public address responds, when: { kind: client.responded, id: public } }
takeaway: etcd advertises whatever peer address you configure. A multi-region cluster needs addresses that every region can reach.
duration: 36s
