title: A removed member cannot rejoin with its old data
description: A member is removed by accident. Its machine and data are intact. Can it simply restart?
source: etcd issues 2676 and 10239, bitnami/charts issue 1640; etcd 3.4.23 as measured
etcd-version: "3.4"
seed: "2"
start: 2024-08-10T14:00:00Z
cluster: { size: 3, flags: [--enable-v2] }
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 10s, put: { key: /owner, value: alice, from: m1, api: v2 }, as: before }
  # etcd rejects the removal until the members have been connected for 5 s, so leave a wide margin.
  - { at: 20s, etcdctl: { run: member remove $m3, from: m1 }, as: remove }
  - { at: 25s, reboot: m3 }
  - { at: 30s, etcdctl: { run: member add m3 --peer-urls=http://10.10.10.3:2380, from: m1 }, as: add }
  - { at: 31s, reboot: { machine: m3, flags: [--initial-cluster-state=existing] } }
  - { at: 35s, wipe: m3 }
  - { at: 36s, reboot: m3 }
  - { at: 45s, get: { key: /owner, from: m3, api: v2 }, as: served }
expect:
  - { at: 9s, leader: m1, followers: [m2, m3] }
  - { by: 21s, response: remove, output: { contains: removed from cluster } }
  - { by: 22s, exit-code: 0, on: m3 }
  - { at: 29s, members: [m1, m2], on: m1 }
  - { at: 29s, event: { kind: process.exited, machine: m3, program: etcd }, count: 2 }
  - { by: 31s, response: add, output: { contains: added to cluster } }
  - { at: 34s, event: { kind: process.exited, machine: m3, program: etcd }, count: 3 }
  - { by: 40s, since: 36s, event: { kind: server.listening, machine: m3 } }
  - { at: 46s, response: served, status: 200, body: { contains: alice } }
  - { at: 49s, healthy: true, members: [m1, m2, m3], on: m1 }
narration:
  - step: 1
    text: m1 is the leader, and m2 and m3 are followers. All three store /owner as alice.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: An operator removes m3 from the cluster. m3 learns of its removal, and its etcd exits.
    when: { kind: action.applied, action.id: remove }
    clauses:
      - { text: its etcd exits, when: { kind: process.exited, machine: m3 } }
  - step: 3
    text: m3 is restarted. It finds that it has been removed and exits.
    when: { kind: process.started, machine: m3, program: etcd }
    clauses:
      - { text: and exits, when: { kind: process.exited, machine: m3 } }
  - step: 4
    text: The operator adds m3 again. That creates a new member ID, but m3's data directory still has the old one.
    when: { kind: action.applied, action.id: add }
  - step: 5
    text: So m3 exits again.
    when: { kind: process.started, machine: m3, program: etcd }
    clauses:
      - { text: m3 exits, when: { kind: process.exited, machine: m3 } }
  - step: 6
    text: Its data directory is wiped. Now m3 starts as a new member and catches up with the leader.
    when: { kind: action.applied, action.kind: wipe }
    clauses:
      - { text: catches up, when: { kind: client.responded, id: served, body: { contains: alice } } }
takeaway: Removal is permanent. The machine can return only as a new member, with an empty data directory.
duration: 50s
