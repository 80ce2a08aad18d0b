title: A cluster reboots after its discovery service is gone
description: Some time after the bootstrap, the discovery service is shut down. Can the cluster still reboot?
source: Flatcar cluster discovery, "Communicating with discovery.etcd.io"; etcd 3.5 as measured
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { size: 3 }
cluster: { size: 4, boot-at: [0s, 1s, 2s, never], user-data: user-data/new-cluster.butane.yaml }
steps:
  - { at: 10s, put: { key: /message, value: hello, from: m1, api: v2 }, as: before }
  - { at: 15s, discovery: unknown-host }
  - { at: 20s, crash: [m1, m2, m3] }
  - { at: 25s, boot: [m1, m2, m3] }
  - { at: 32s, boot: m4 }
  - { at: 34s, get: { key: /message, from: m2, quorum: true, api: v2 }, as: after }
expect:
  - { at: 11s, response: before, status: 201 }
  - { at: 31s, journal: "discovery token is ignored since cluster already initialized", on: m1 }
  - { by: 31s, since: 25s, members: [m1, m2, m3], on: m1 }
  - { always: { event: { kind: http.requested, to: discovery }, count: 0 }, since: 16s }
  - { at: 41s, journal: '"reason":"cluster status check","backoff":"4s"', on: m4 }
  - { at: 35s, response: after, status: 200, body: { contains: hello } }
  - { at: 42s, healthy: false } # m4 is still retrying.
narration:
  - step: 1
    text: m1, m2 and m3 have bootstrapped through a discovery URL and store the key /message.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: The discovery service goes down. No member notices, because none uses it after the bootstrap.
    when: { kind: action.applied, action.kind: discovery }
  - step: 3
    text: All three machines lose power at once.
    when: { kind: action.applied, action.kind: crash }
  - step: 4
    text: They boot with the same config. Each finds the member list in its data directory and ignores the discovery URL.
    when: { kind: machine.powered-on, machine: m1, boot: 2 }
    clauses:
      - { text: ignores the discovery URL, when: { kind: journal.line, text: { contains: discovery token is ignored } } }
  - step: 5
    text: Two of them are a majority (a quorum), enough to elect a leader.
    when: { kind: raft.became-candidate }
    clauses:
      - { text: elect a leader, when: { kind: raft.became-leader } }
  - step: 6
    text: m4 is new and has an empty data directory. It needs the discovery service, and keeps retrying.
    when: { kind: machine.powered-on, machine: m4 }
    claims: [flatcar/needs-the-service]
  - step: 7
    text: The three members are unaffected. The key is still there.
    when: { kind: action.applied, action.id: after }
    clauses:
      - { text: The key is still there, when: { kind: client.responded, id: after, status: 200 } }
takeaway: In etcd 3, a member contacts the discovery service only while its data directory is empty.
duration: 42s
