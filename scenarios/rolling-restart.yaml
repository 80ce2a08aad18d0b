title: All machines are rebooted for an update, and the cluster goes on
why: An update needs a reboot of every machine, and the clients should not notice. How fast may you go?
source: etcd 0.4.9 as measured, on a cluster as of "New Clusters"
edition: "0.4"
seed: "3"
any-seed: false
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 20s, do: { reboot: m3 } }
  - { at: 20.5s, do: { put: { key: /step, value: "1", via: m1 } }, as: first }
  - { at: 25s, do: { reboot: m2 } }
  - { at: 25.5s, do: { put: { key: /step, value: "2", via: m1 } }, as: second }
  - { at: 30s, do: { reboot: m1 } }
  - { at: 30.6s, do: { put: { key: /step, value: "3", via: m2 } }, as: third }
  - { at: 40s, do: { reboot: [m1, m2] } }
  - { at: 40.2s, do: { put: { key: /step, value: "4", via: m3, timeout: 10s } }, as: hasty }
  - { at: 50s, do: { put: { key: /step, value: "5", via: m3 } }, as: after }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { by: 22s, response: first, status: 201 }
  - { by: 24s, followers: [m3] }
  - { by: 27s, response: second, status: 200 }
  - { by: 29s, followers: [m2, m3] }
  - { by: 32s, response: third, status: 200 }
  - { by: 45s, response: hasty, failure: refused }
  - { by: 52s, response: after, status: 200 }
story:
  - step: 1
    say: m1 leads, m2 and m3 follow.
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: m3 reboots. Two of three members are left, a majority, so clients can write.
    when: { kind: action.applied, does.kind: reboot }
    clauses:
      - { text: clients can write, when: { kind: client.responded, id: first } }
  - step: 3
    say: m3 follows again, so m2 may reboot.
    when: { kind: action.applied, does.kind: reboot }
    clauses:
      - { text: m2 may reboot, when: { kind: machine.powered-on, machine: m2, boot: 2 } }
  - step: 4
    say: The leader comes last. The others elect a new one by themselves, and clients can write.
    when: { kind: action.applied, does.kind: reboot }
    clauses:
      - { text: elect a new one, when: { kind: raft.became-leader } }
      - { text: clients can write, when: { kind: client.responded, id: third } }
  - step: 5
    say: Now an operator is in a hurry, and reboots two machines at once.
    when: { kind: action.applied, does.kind: reboot }
  - step: 6
    say: One of three is no majority. The write waits, and fails.
    when: { kind: action.applied, does.id: hasty }
    clauses:
      - { text: fails, when: { kind: client.failed, id: hasty } }
  - step: 7
    say: When a majority runs again, clients can write again.
    when: { kind: action.applied, does.id: after }
    clauses:
      - { text: clients can write again, when: { kind: client.responded, id: after } }
remember: Restart one member at a time, and wait until it follows again.
ends: 55s
