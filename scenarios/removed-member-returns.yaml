title: A removed member cannot rejoin with its old data
description: A member is removed by accident. Its machine and data are intact. Can it simply restart?
source: etcd issues 2676 and 10239, bitnami/charts issue 1640; etcd 3.4.23 as measured
etcd-version: "3.4"
seed: "2"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
steps:
  # m1 is already campaigning when m2 starts, so m1 becomes the leader with any seed.
  - at: 0s
    start:
      machine: m1
      env: &cluster
        ETCD_INITIAL_CLUSTER: m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380
        ETCD_ENABLE_V2: "true"
      flags: &m1 [--name, m1, --listen-peer-urls, &p1 "http://10.10.10.1:2380", --initial-advertise-peer-urls, *p1, --listen-client-urls, &c1 "http://10.10.10.1:2379", --advertise-client-urls, *c1]
  - at: 3.5s
    start:
      machine: m2
      env: *cluster
      flags: &m2 [--name, m2, --listen-peer-urls, &p2 "http://10.10.10.2:2380", --initial-advertise-peer-urls, *p2, --listen-client-urls, &c2 "http://10.10.10.2:2379", --advertise-client-urls, *c2]
  - at: 6s
    start:
      machine: m3
      env: *cluster
      flags: &m3 [--name, m3, --listen-peer-urls, &p3 "http://10.10.10.3:2380", --initial-advertise-peer-urls, *p3, --listen-client-urls, &c3 "http://10.10.10.3:2379", --advertise-client-urls, *c3]
  - { at: 10s, put: { key: /colour, value: green, from: m1, api: v2 }, as: before }
  - { at: 15s, etcdctl: { run: member remove $m3, from: m1 }, as: remove }
  - { at: 20s, start: { machine: m3, env: *cluster, flags: *m3 } }
  - { at: 25s, etcdctl: { run: member add m3 --peer-urls=http://10.10.10.3:2380, from: m1 }, as: add }
  - { at: 26s, start: { machine: m3, env: &existing { ETCD_INITIAL_CLUSTER: "m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380", ETCD_INITIAL_CLUSTER_STATE: existing, ETCD_ENABLE_V2: "true" }, flags: *m3 } }
  - { at: 30s, wipe: m3 }
  - { at: 31s, start: { machine: m3, env: *existing, flags: *m3 } }
  - { at: 40s, get: { key: /colour, from: m3, api: v2 }, as: served }
expect:
  - { at: 9s, leader: m1, followers: [m2, m3] }
  - { by: 16s, response: remove, output: { contains: removed from cluster } }
  - { by: 17s, exit-code: 0, on: m3 }
  - { at: 24s, members: [m1, m2], on: m1 }
  - { by: 26s, response: add, output: { contains: added to cluster } }
  - { at: 29s, event: { kind: process.exited, machine: m3, program: etcd }, count: 3 }
  - { at: 41s, response: served, status: 200, body: { contains: green } }
  - { at: 44s, healthy: true, members: [m1, m2, m3], on: m1 }
narration:
  - step: 1
    text: m1 is the leader, and m2 and m3 are followers. All three store the colour green.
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
      - { text: catches up, when: { kind: client.responded, id: served, body: { contains: green } } }
takeaway: Removal is permanent. The machine can return only as a new member, with an empty data directory.
duration: 45s
