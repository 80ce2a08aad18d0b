title: A firewall closes the peer port
why: m1 runs, and still no other machine can join it. Is m1 broken, or the way to it?
source: CoreOS cluster discovery, "Stale Tokens"
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
network:
  firewall:
    - { to: m1, port: 7001, action: silent }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 24s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 18s, do: { curl: { url: "http://10.10.10.1:4001/version", via: m2, timeout: 3s } }, as: client-port }
  - { at: 18.5s, do: { curl: { url: "http://10.10.10.1:7001/version", via: m2, timeout: 3s } }, as: peer-port }
  - { at: 22s, do: { firewall: { to: m1, port: 7001, action: refused } } }
  - { at: 40s, do: { firewall: { to: m1, port: 7001, action: open } } }
  - { at: 40s, do: { curl: { url: "http://10.10.10.1:7001/version", via: m2, timeout: 3s } }, as: opened }
expect:
  - { by: 3s, leader: m1 }
  - { by: 18s, exit: 1, on: m2 }
  - { by: 18s, journal: i/o timeout, on: m2, source: etcd }
  - { at: 22s, response: client-port, status: 200, body: etcd 0.4.9 }
  - { at: 22s, response: peer-port, failure: dial-timeout }
  - { at: 23s, diagnosis: firewall, on: m2 }
  - { by: 40s, journal: connection refused, on: m3, source: etcd }
  - { at: 39s, registry: [m1, m2, m3], members: [m1], leader: m1 }
  - { at: 39s, diagnosis: firewall, on: m3 }
  - { at: 42s, response: opened, status: 200 }
  - { by: 65s, leader: m1, followers: [m2, m3] }
  - { never: { diagnosis: firewall, on: m1 } }
  - { never: { diagnosis: stale-token } }
  - { never: { diagnosis: unreachable-peer-address } }
story:
  - step: 1
    say: m1 starts the cluster. A firewall drops all calls to its port 7001, where members talk to each other.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m2 finds m1's address and gets no answer there, as if m1 were dead.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: gets no answer, when: { kind: http.failed, machine: m2 } }
  - step: 3
    say: After three rounds it ends. Its log speaks of timeouts, as with a used token.
    when: { kind: discovery.failed, machine: m2 }
  - step: 4
    say: Is m1 dead? From m2, curl gets an answer from port 4001, where clients connect.
    when: { kind: action.applied, does.id: client-port }
    clauses:
      - { text: curl gets an answer, when: { kind: client.responded, id: client-port } }
  - step: 5
    say: From port 7001 it gets none. So m1 is alive, and only this port is closed.
    when: { kind: action.applied, does.id: peer-port }
    clauses:
      - { text: it gets none, when: { kind: client.failed, id: peer-port } }
  - step: 6
    say: Now the firewall refuses instead of dropping. To m3 this looks like a machine without etcd.
    when: { kind: action.applied, does.kind: firewall }
  - step: 7
    say: The port is opened, and the next tries of both machines succeed.
    when: { kind: action.applied, does.kind: firewall }
    clauses:
      - { text: succeed, when: { kind: cluster.join-accepted, machine: m3 } }
remember: A closed port looks like a dead machine. Ask each port with curl.
ends: 70s
