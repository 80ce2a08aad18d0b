title: An enabled unit starts etcd before its settings are written
why: A machine works well until its first reboot. Then the whole cluster stops.
source: CoreOS bugs 211, 396 and 947; etcd issue 1794
edition: "0.4"
seed: "1"
any-seed: false
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/enabled-unit.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/enabled-unit.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 4s, user-data: user-data/enabled-unit.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /colour, value: green, via: m1 } }, as: before }
  - { at: 20s, do: { reboot: m3 } }
  - { at: 28s, do: { put: { key: /colour, value: blue, via: m2, timeout: 8s } }, as: after }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { by: 25s, journal: "Rejoin with http://127.0.0.1:7001 instead of http://10.10.10.3:7001", on: m1 }
  - { by: 25s, exit: 2, on: m1 }
  - { at: 31s, response: after, status: 500 }
story:
  - step: 1
    say: m1, m2 and m3 are a cluster. On each of them web.service is enabled, and it needs etcd.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m3 reboots. systemd starts the enabled unit at once, and etcd before it.
    when: { kind: action.applied, does.kind: reboot }
    clauses:
      - { text: etcd before it, when: { kind: process.started, machine: m3, program: etcd } }
  - step: 3
    say: But cloud-init has not written etcd's settings yet. So etcd gives out the default address, 127.0.0.1.
    when: { kind: http.requested, machine: m3, path: /join }
  - step: 4
    say: On m1 this address is m1 itself. m1 now takes its own messages for those of another leader, and crashes.
    when: { kind: journal.line, machine: m1, text: { contains: Rejoin with http } }
    clauses:
      - { text: crashes, when: { kind: process.exited, machine: m1, code: 2 } }
  - step: 5
    say: m2 is left alone, because it cannot reach m3 either. A write through m2 fails.
    when: { kind: action.applied, does.id: after }
    clauses:
      - { text: fails, when: { kind: client.responded, id: after, status: 500 } }
remember: An enabled unit starts etcd before its settings are written.
ends: 31s
