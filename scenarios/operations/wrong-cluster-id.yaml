title: "Cluster ID mismatch: an added member bootstraps its own cluster"
description: A new member starts without an error but never serves a request. One flag is wrong.
source: etcd runtime reconfiguration, "Add a new member"; etcd 3.4 as measured
etcd-version: "3.4"
seed: "2"
start: 2024-08-10T14:00:00Z
cluster: { size: 3, spares: 1, flags: [--enable-v2] }
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 10s, put: { key: /owner, value: alice, from: m1, api: v2 }, as: before }
  - { at: 14s, etcdctl: { run: member add m4 --peer-urls=http://10.10.10.4:2380, from: m1 }, as: add }
  - { at: 15s, boot: { machine: m4, flags: [--initial-cluster-state=new] } }
  - { at: 20s, get: { key: /owner, from: m4, api: v2 }, as: unserved }
  - { at: 20s, put: { key: /owner, value: carol, from: m2, api: v2 }, as: others }
  - { at: 28s, curl: { url: "http://10.10.10.1:2379/v2/members", from: m1 }, as: list }
  - { at: 30s, reboot: { machine: m4, flags: [--initial-cluster-state=existing] } }
  - { at: 36s, get: { key: /owner, from: m4, api: v2 }, as: still-unserved }
  - { at: 42s, crash: { machine: m4, disk: wiped } }
  - { at: 43s, boot: m4 }
  - { at: 50s, get: { key: /owner, from: m4, api: v2 }, as: served }
expect:
  - { at: 9s, leader: m1, followers: [m2, m3] }
  - { at: 15s, response: add, output: { contains: Member 5d0052c2276e8cc1 added to cluster } }
  - { by: 18s, on: m4, journal: "starting member 4d52b097741910e5 in cluster e1ad2debecb1a405" }
  - { by: 18s, on: m1, journal: "request sent was ignored (cluster ID mismatch: peer[5d0052c2276e8cc1]=e1ad2debecb1a405, local=d723b1469a0b120)" }
  - { by: 18s, on: m1, journal: "request cluster ID mismatch (got e1ad2debecb1a405 want d723b1469a0b120)" }
  - { by: 18s, on: m4, journal: "request sent was ignored (cluster ID mismatch: peer[311939a275fe5430]=d723b1469a0b120, local=e1ad2debecb1a405)" }
  - { by: 18s, on: m4, journal: "request cluster ID mismatch (got d723b1469a0b120 want e1ad2debecb1a405)" }
  - { at: 21s, response: others, status: 200, body: { contains: carol } }
  - { at: 26s, response: unserved, failure: total-timeout }
  - { at: 29s, response: list, status: 200, body: { contains: '{"id":"5d0052c2276e8cc1","name":"","peerURLs":["http://10.10.10.4:2380"]' } }
  - { by: 34s, on: m4, journal: "restarting member 4d52b097741910e5 in cluster e1ad2debecb1a405" }
  - { at: 42s, response: still-unserved, failure: total-timeout }
  - { always: { event: { kind: server.listening, machine: m4 }, count: 0 }, until: 43s }
  - { always: { leaders: [m1] }, since: 9s }
  - { by: 46s, on: m4, journal: "starting member 5d0052c2276e8cc1 in cluster d723b1469a0b120" }
  - { by: 47s, followers: [m2, m3, m4] }
  - { at: 51s, response: served, status: 200, body: { contains: carol } }
  - { never: { healthy: true }, since: 15s, until: 43s }
  - { at: 54s, healthy: true, members: [m1, m2, m3, m4], on: m4 }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster. m4 is added to the member list.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: m4 is started with --initial-cluster-state=new instead of existing. So it bootstraps a separate cluster.
    when: { kind: process.started, machine: m4, program: etcd }
    clauses:
      - { text: it bootstraps a separate cluster, when: { kind: cluster.bootstrapped, machine: m4 } }
  - step: 3
    text: m4 and the others reject each other's messages, because their cluster IDs differ.
    when: { kind: journal.line, machine: m1, text: { contains: cluster ID mismatch } }
  - step: 4
    text: m4 requests votes but never gets any. Without a leader, it serves no clients.
    when: { kind: action.applied, action.id: unserved }
    clauses:
      - { text: it serves no clients, when: { kind: client.failed, id: unserved } }
  - step: 5
    text: The flag is corrected. But m4's data directory already holds the wrong cluster ID, and it takes precedence over the flag.
    when: { kind: action.applied, action.kind: reboot }
  - step: 6
    text: So m4 still does not respond.
    when: { kind: action.applied, action.id: still-unserved }
    clauses:
      - { text: does not respond, when: { kind: client.failed, id: still-unserved } }
  - step: 7
    text: The data directory is wiped. Now m4 fetches the member list from its peers and joins their cluster.
    when: { kind: action.applied, action.kind: crash }
  - step: 8
    text: m4 is now a member. A data directory from another cluster must always be wiped first.
    when: { kind: action.applied, action.id: served }
    clauses:
      - { text: m4 is now a member, when: { kind: client.responded, id: served, body: { contains: carol } } }
takeaway: Start an added member with --initial-cluster-state=existing. After a wrong start, wipe its data directory.
duration: 55s
