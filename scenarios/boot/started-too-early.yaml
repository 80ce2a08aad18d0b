title: An enabled unit starts etcd before coreos-cloudinit configures it
description: A machine works until its first reboot. Then the whole cluster becomes unavailable.
source: CoreOS bugs 211, 396 and 947; etcd issue 1794
etcd-version: "0.4"
# With other seeds, m2 may win the next election and then crash as m1 did. The narration assumes that it keeps running.
seed: "1"
fixed-seed: true
start: 2014-08-10T14:00:00Z
cluster: { size: 3, boot-at: [0s, 2s, 4s], user-data: user-data/enabled-unit.cloud-config.yaml }
steps:
  - { at: 15s, put: { key: /owner, value: alice, from: m1 }, as: before }
  - { at: 20s, reboot: m3 }
  - { at: 28s, put: { key: /owner, value: carol, from: m2, timeout: 8s }, as: after }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { by: 25s, journal: "Rejoin with http://127.0.0.1:7001 instead of http://10.10.10.3:7001", on: m1 }
  - { by: 25s, exit-code: 2, on: m1 }
  - { at: 31s, response: after, status: 500 }
  - { at: 31s, healthy: false }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster. On each machine web.service is enabled and requires etcd.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: m3 reboots. systemd starts the enabled unit immediately, and etcd as its dependency.
    when: { kind: action.applied, action.kind: reboot }
    clauses:
      - { text: etcd as its dependency, when: { kind: process.started, machine: m3, program: etcd } }
  - step: 3
    text: But coreos-cloudinit has not written etcd's configuration yet. So etcd advertises the default peer address, 127.0.0.1.
    when: { kind: http.requested, machine: m3, path: /join }
  - step: 4
    text: On m1, that address is m1 itself. m1 receives its own heartbeats as if from another leader, and crashes.
    when: { kind: journal.line, machine: m1, text: { contains: Rejoin with http } }
    clauses:
      - { text: crashes, when: { kind: process.exited, machine: m1, code: 2 } }
  - step: 5
    text: m2 cannot reach m3 either, so there is no majority (quorum). A write through m2 fails.
    when: { kind: action.applied, action.id: after }
    clauses:
      - { text: fails, when: { kind: client.responded, id: after, status: 500 } }
takeaway: An enabled unit that requires etcd can start it before coreos-cloudinit has configured it.
duration: 31s
