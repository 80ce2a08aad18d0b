title: The placeholder was left in the discovery URL
why: An example from the documentation is quickly copied. One place in it must be filled in.
source: CoreOS cluster discovery, "Overview"
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/token-placeholder.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/token-placeholder.cloud-config.yaml }
expect:
  - { by: 2s, event: { kind: config.warning, machine: m1, code: CLOUD_CONFIG_TOKEN_PLACEHOLDER, line: 6 } }
  - { by: 2s, event: { kind: config.applied, machine: m1 } }
  - { by: 2s, event: { kind: http.responded, machine: m1, status: 404 } }
  - { by: 2s, exit: 1, on: m1 }
  - { by: 4s, exit: 1, on: m2 }
  - { by: 2s, journal: must register itself to discovery service as required, on: m1, source: etcd }
  - { at: 19s, event: { kind: process.started, machine: m1, program: etcd }, count: 2 }
  - { at: 19s, registry: [], state: none, leader: none }
  - { at: 19s, diagnosis: token-placeholder, on: m1 }
  - { at: 19s, diagnosis: token-placeholder, on: m2 }
  - { always: { event: { kind: config.rejected }, count: 0 } }
  - { never: { diagnosis: service-unreachable } }
story:
  - step: 1
    say: The configuration was copied from the documentation. Where the token belongs, it still says `<token>`.
    when: { kind: machine.powered-on, machine: m1 }
  - step: 2
    say: It is valid YAML with known keys, so all of it is applied.
    when: { kind: config.applied, machine: m1 }
  - step: 3
    say: etcd asks for a list that does not exist, and gets an error (404).
    when: { kind: http.requested, machine: m1 }
  - step: 4
    say: Without a list etcd ends. systemd starts it again every ten seconds.
    when: { kind: discovery.failed, machine: m1 }
  - step: 5
    say: m2 has the same configuration, and its etcd ends, too.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: its etcd ends, when: { kind: process.exited, machine: m2 } }
remember: A machine does what the file says, even if the file still says `<token>`.
ends: 20s
