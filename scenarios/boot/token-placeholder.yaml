title: The token placeholder is left in the discovery URL
description: The example cloud-config is easy to copy, but its discovery token must be filled in.
source: CoreOS cluster discovery, "Overview"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
cluster: { size: 2, boot-at: [0s, 2s], user-data: user-data/token-placeholder.cloud-config.yaml }
expect:
  - { by: 2s, event: { kind: config.applied, machine: m1 } }
  - { by: 2s, event: { kind: http.responded, machine: m1, status: 404 } }
  - { by: 2s, exit-code: 1, on: m1 }
  - { by: 4s, exit-code: 1, on: m2 }
  - { by: 2s, journal: must register itself to discovery service as required, on: m1, source: etcd }
  - { at: 19s, event: { kind: process.started, machine: m1, program: etcd }, count: 2 }
  - { at: 19s, registry: [], discovery-state: none, leader: none }
  - { at: 19s, diagnosis: token-placeholder, on: m1 }
  - { at: 19s, diagnosis: token-placeholder, on: m2 }
  - { always: { event: { kind: config.rejected }, count: 0 } }
  - { never: { diagnosis: service-unreachable } }
  - { at: 20s, healthy: false }
narration:
  - step: 1
    text: The cloud-config was copied from the documentation. Its discovery URL still ends in `<token>`.
    when: { kind: machine.powered-on, machine: m1 }
  - step: 2
    text: It is valid YAML with known keys, so all of it is applied.
    when: { kind: config.applied, machine: m1 }
  - step: 3
    text: etcd requests a discovery URL that does not exist and gets HTTP 404.
    when: { kind: http.requested, machine: m1 }
  - step: 4
    text: Discovery fails, so etcd exits. systemd restarts it ten seconds after each exit.
    when: { kind: discovery.failed, machine: m1 }
  - step: 5
    text: m2 has the same cloud-config, and its etcd exits too.
    when: { kind: machine.powered-on, machine: m2 }
    clauses:
      - { text: its etcd exits, when: { kind: process.exited, machine: m2 } }
takeaway: Replace `<token>` with a fresh discovery token. coreos-cloudinit applies the placeholder without a warning.
duration: 20s
