title: Duplicate member names make the bootstrap fail
description: All machines get the same config, including the one setting that must be unique.
source: Flatcar cluster discovery, "New clusters"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
cluster: { size: 3, boot-at: [0s, 2s, 4s], user-data: user-data/same-name.butane.yaml }
expect:
  - { at: 12s, journal: "member with duplicated name has already been registered", on: m1 }
  - { at: 12s, journal: "member with duplicated name has already been registered", on: m2 }
  - { at: 12s, journal: "member with duplicated name has already been registered", on: m3 }
  - { at: 30s, journal: "member has been registered with discovery service", on: m1 }
  - { never: { event: { kind: raft.became-candidate } } }
  - { at: 40s, diagnosis: duplicate-name, on: m1 }
narration:
  - step: 1
    text: The config gives every machine the same member name. Their peer addresses differ, so all three can register at the discovery URL.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: Once all three have registered, each finds the duplicate name and exits.
    when: { kind: discovery.failed, reason: duplicate-name }
  - step: 3
    text: systemd restarts them. Now discovery fails because they are already registered. The only fix is a new discovery token.
    when: { kind: process.started, machine: m1, program: etcd }
    claims: [flatcar/journal-has-clues]
    clauses:
      - { text: discovery fails, when: { kind: discovery.failed, reason: previously-registered } }
takeaway: Give each member a unique name. On Flatcar, leave --name unset, because the unit then uses the machine ID.
duration: 40s
