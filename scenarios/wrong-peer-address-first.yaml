title: The first machine gives out an address that the others cannot reach
why: Most machines have a private and a public address. etcd gives out the one that you name, and does not try it.
source: CoreOS cluster discovery, "Setting Peer Addresses Correctly"
edition: "0.4"
# The end of the last try is that of its seed.
seed: "1"
any-seed: false
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, region: here, private-ipv4: 10.10.10.1, public-ipv4: 203.0.113.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, region: there, private-ipv4: 10.10.10.2, public-ipv4: 203.0.113.2, boots: 4s, user-data: user-data/public-address.cloud-config.yaml }
  - { name: m3, region: there, private-ipv4: 10.10.10.3, public-ipv4: 203.0.113.3, boots: 8s, user-data: user-data/public-address.cloud-config.yaml }
steps:
  - { at: 31s, do: { curl: { url: "http://10.10.10.1:7001/version", via: m2, timeout: 3s } }, as: private }
  - { at: 31s, do: { curl: { url: "http://203.0.113.1:7001/version", via: m2, timeout: 3s } }, as: public }
expect:
  - { by: 3s, leader: m1, members: [m1] }
  - { by: 20s, exit: 1, on: m2 }
  - { by: 30s, exit: 1, on: m3 }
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
story:
  - step: 1
    say: m1 is in one region. It gives out its private address and starts the cluster. All looks well.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m2 is in another region and finds m1's address on the list.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: finds m1's address, when: { kind: discovery.peers-listed, machine: m2 } }
  - step: 3
    say: But a private address works only inside its own region.
    when: { kind: http.failed, machine: m2 }
  - step: 4
    say: After three rounds of silence m2's etcd ends. To m2 it looks as if m1 were dead.
    when: { kind: discovery.failed, machine: m2 }
  - step: 5
    say: m3 is near m2 and could reach it, but m2 runs no etcd. So m3 ends, too.
    when: { kind: discovery.failed, machine: m3 }
  - step: 6
    say: curl shows the cause. The private address does not answer, the public one does.
    when: { kind: action.applied, does.id: private }
    clauses:
      - { text: the public one does, when: { kind: client.responded, id: public } }
remember: etcd gives out the address that it is told, right or wrong. Other regions need a public one.
ends: 36s
