title: The provider supplies no private address
why: The same configuration works in one cloud and fails in another. The reason is a variable.
source: CoreOS cluster discovery, "Overview"
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, provider: config-drive, boots: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, provider: config-drive, boots: 8s, user-data: user-data/fixed-address.cloud-config.yaml }
expect:
  - { by: 3s, leader: m1 }
  - { by: 6s, event: { kind: config.warning, machine: m2, code: CLOUD_CONFIG_EMPTY_ADDRESS, line: 8 } }
  - { by: 6s, event: { kind: config.applied, machine: m2 } }
  - { by: 6s, journal: "Advertised URL: parse :4001: missing protocol scheme", on: m2, source: etcd }
  - { by: 6s, exit: 1, on: m2 }
  - { at: 19s, event: { kind: process.started, machine: m2, program: etcd }, count: 2 }
  - { always: { event: { kind: http.requested, machine: m2 }, count: 0 } }
  - { by: 12s, leader: m1, followers: [m3] }
  - { at: 19s, registry: [m1, m3], members: [m1, m3] }
  - { at: 19s, diagnosis: no-private-address, on: m2 }
  - { never: { diagnosis: no-private-address, on: m1 } }
  - { never: { diagnosis: no-private-address, on: m3 } }
story:
  - step: 1
    say: m1's cloud tells the private address. It is put in where the text says $private_ipv4.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m2 reads the same text from a drive. The drive knows no address, so the variable is replaced by nothing.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: the variable is replaced by nothing, when: { kind: config.warning, machine: m2 } }
  - step: 3
    say: There is no warning. etcd is started with the address :4001, a port without a host.
    when: { kind: process.started, machine: m2, program: etcd }
  - step: 4
    say: etcd refuses it and ends, every ten seconds again.
    when: { kind: process.exited, machine: m2 }
  - step: 5
    say: m3 reads from a drive, too. But its text has the address itself in place of the variable.
    when: { kind: machine.powered-on, machine: m3 }
  - step: 6
    say: So m3 joins.
    when: { kind: http.requested, machine: m3, path: /join }
    clauses:
      - { text: m3 joins, when: { kind: cluster.join-accepted, machine: m3 } }
remember: A variable that the cloud does not fill becomes empty, without a warning.
ends: 20s
