title: Members in two regions advertise two peer URLs each
description: A private address works only within its region. Is it enough to advertise the public one as well?
source: Flatcar cluster discovery, "Setting advertised client addresses correctly"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines:
  - { name: m1, region: here, private-ipv4: 10.10.10.1, public-ipv4: 203.0.113.1, boot-at: 0s, user-data: user-data/two-peer-urls.butane.yaml }
  - { name: m2, region: here, private-ipv4: 10.10.10.2, public-ipv4: 203.0.113.2, boot-at: 1s, user-data: user-data/two-peer-urls.butane.yaml }
  - { name: m3, region: there, private-ipv4: 10.10.10.3, public-ipv4: 203.0.113.3, boot-at: 2s, user-data: user-data/two-peer-urls.butane.yaml }
steps:
  - { at: 20s, curl: { url: "http://10.10.10.1:2380/version", from: m3, timeout: 2s }, as: private }
  - { at: 23s, curl: { url: "http://203.0.113.1:2380/version", from: m3 }, as: public }
  - { at: 25s, etcdctl: { run: put /message hello, from: m3 }, as: write }
expect:
  - { at: 23s, response: private, failure: dial-timeout }
  - { at: 24s, response: public, status: 200 }
  - { at: 27s, response: write, output: OK }
  - { at: 27s, members: [m1, m2, m3], store: { /message: hello }, on: m1 }
narration:
  - step: 1
    text: m1 and m2 are in one region, and m3 is in another. Each registers a private and a public peer URL.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: From m3, the private URL of m1 times out, but the public one responds.
    when: { kind: action.applied, action.id: private }
    clauses:
      - { text: times out, when: { kind: client.failed, id: private } }
      - { text: the public one responds, when: { kind: client.responded, id: public } }
  - step: 3
    text: One reachable URL is enough. m3 is a working member, and a write through it succeeds.
    when: { kind: action.applied, action.id: write }
    claims: [flatcar/several-peer-urls]
    clauses:
      - { text: succeeds, when: { kind: etcdctl.exited, id: write, code: 0 } }
takeaway: A member can advertise several peer URLs. Every other member must be able to reach at least one of them.
duration: 27s
