title: "Invalid cloud-config: one extra space"
description: A machine boots and its cloud-config looks right, but etcd is not running. One character can be the cause.
source: CoreOS cluster discovery, "Invalid Cloud-Config"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 4s, user-data: user-data/one-space-too-many.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boot-at: 8s, user-data: user-data/new-cluster.cloud-config.yaml }
expect:
  - { by: 12s, leader: m1, followers: [m3] }
  - { by: 7s, event: { kind: config.rejected, machine: m2, line: 10 } }
  - { by: 7s, journal: "Failed to parse user-data: YAML error: line 9: did not find expected key", on: m2, source: coreos-cloudinit }
  - { at: 20s, registry: [m1, m3], members: [m1, m3] }
  - { at: 20s, diagnosis: invalid-cloud-config, on: m2 }
  - { always: { event: { kind: process.started, machine: m2, program: etcd }, count: 0 } }
narration:
  - step: 1
    text: m1 gets a valid cloud-config and bootstraps the cluster.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: In m2's cloud-config, one line is indented by an extra space.
    when: { kind: machine.powered-on, machine: m2 }
  - step: 3
    text: The YAML fails to parse, so none of it is applied, and etcd never starts. The only clue is in the coreos-cloudinit log, which names line 9 for the error in line 10.
    when: { kind: journal.line, machine: m2, text: { contains: Failed to parse user-data } }
    claims: [coreos/invalid-config, coreos/log-names-the-line]
  - step: 4
    text: m3 joins as if m2 did not exist.
    when: { kind: machine.powered-on, machine: m3 }
    clauses:
      - { text: m3 joins, when: { kind: cluster.join-accepted, machine: m3 } }
takeaway: One indentation error can prevent the whole cloud-config from being applied.
duration: 25s
