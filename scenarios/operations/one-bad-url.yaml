title: One invalid peer URL crashes three of four members
description: A cluster survives the loss of a machine. Does it survive a typo in a member update?
source: etcd 3.4.23 as measured
etcd-version: "3.4"
# After the restart, the first two members that crash again end the quorum. With other seeds, m1 may never learn that the entry is committed.
seed: "1"
fixed-seed: true
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
  - { name: m4, private-ipv4: 10.10.10.4, bare: true }
steps:
  # m1 is already campaigning when m2 starts, so m1 becomes the leader with any seed.
  - at: 0s
    start: &start-m1
      machine: m1
      env: &cluster { ETCD_INITIAL_CLUSTER: "m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380,m4=http://10.10.10.4:2380" }
      flags: [--name, m1, --listen-peer-urls, &p1 "http://10.10.10.1:2380", --initial-advertise-peer-urls, *p1, --listen-client-urls, &c1 "http://10.10.10.1:2379", --advertise-client-urls, *c1]
  - at: 3.5s
    start: &start-m2
      machine: m2
      env: *cluster
      flags: [--name, m2, --listen-peer-urls, &p2 "http://10.10.10.2:2380", --initial-advertise-peer-urls, *p2, --listen-client-urls, &c2 "http://10.10.10.2:2379", --advertise-client-urls, *c2]
  - at: 6s
    start: &start-m3
      machine: m3
      env: *cluster
      flags: [--name, m3, --listen-peer-urls, &p3 "http://10.10.10.3:2380", --initial-advertise-peer-urls, *p3, --listen-client-urls, &c3 "http://10.10.10.3:2379", --advertise-client-urls, *c3]
  - at: 6s
    start: &start-m4
      machine: m4
      env: *cluster
      flags: [--name, m4, --listen-peer-urls, &p4 "http://10.10.10.4:2380", --initial-advertise-peer-urls, *p4, --listen-client-urls, &c4 "http://10.10.10.4:2379", --advertise-client-urls, *c4]
  - { at: 12s, etcdctl: { run: put /owner alice, from: m1 }, as: before }
  - at: 15s
    curl: { url: "http://10.10.10.1:2379/v3/cluster/member/update", from: m1, method: POST, body: '{"ID": "5571709853545074917", "peerURLs": ["10.10.10.4:2380"]}' }
    as: move
  - { at: 18s, start: *start-m1 }
  - { at: 18s, start: *start-m2 }
  - { at: 18s, start: *start-m3 }
expect:
  - { at: 11s, leader: any }
  - { at: 17s, response: move, failure: reset }
  - { by: 17s, on: m1, journal: "newURLs [10.10.10.4:2380] should never fail" }
  - { by: 17s, event: { kind: process.exited, machine: m1, program: etcd } }
  - { by: 17s, event: { kind: process.exited, machine: m2, program: etcd } }
  - { by: 17s, event: { kind: process.exited, machine: m3, program: etcd } }
  - { at: 24s, event: { kind: process.exited, machine: m4, program: etcd }, count: 0 }
  - { at: 24s, event: { kind: process.exited, machine: m1, program: etcd }, count: 2 }
  - { at: 25s, healthy: false }
narration:
  - step: 1
    text: A cluster of four members is healthy.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: m4 has a new address. A script updates its peer URL to 10.10.10.4:2380, without http://. etcd accepts the update.
    when: { kind: action.applied, action.id: move }
    clauses:
      - { text: accepts the update, when: { kind: member.updated } }
  - step: 3
    text: m1, m2 and m3 crash one after another. Only m4, the member with the invalid URL, keeps running.
    when: { kind: process.exited, program: etcd }
  - step: 4
    text: The operator restarts the three. The invalid URL is in their logs, so a member crashes again as soon as it applies that entry. The majority (the quorum) is lost, and the cluster must be restored from a snapshot.
    when: { kind: process.started, machine: m1, program: etcd }
takeaway: A single bad request to the members API can take down a cluster. Change membership with `etcdctl`, and keep backups.
duration: 25s
