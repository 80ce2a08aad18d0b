title: Recovering from quorum loss with --force-new-cluster
description: Two of three machines are permanently lost, along with their disks. The third still has the data. How do you recover the cluster?
source: etcd runtime reconfiguration, "Restart cluster from majority failure"
etcd-version: "3.4"
seed: "2"
start: 2024-08-10T14:00:00Z
# m1 is already campaigning when m2 starts, so m1 becomes the leader with any seed.
cluster: { size: 3, boot-at: [0s, 4s, 8s], flags: [--enable-v2] }
steps:
  - { at: 10s, put: { key: /owner, value: alice, from: m1, api: v2 }, as: before }
  - { at: 15s, crash: { machine: m1, disk: wiped } }
  - { at: 15s, crash: { machine: m2, disk: wiped } }
  - { at: 20s, get: { key: /owner, from: m3, api: v2 }, as: stale }
  - { at: 20s, put: { key: /owner, value: bob, from: m3, timeout: 10s, api: v2 }, as: refused }
  - { at: 30s, reboot: m3 }
  - { at: 42s, get: { key: /owner, from: m3, api: v2 }, as: unserved }
  - { at: 50s, reboot: { machine: m3, flags: [--force-new-cluster] } }
  - { at: 55s, get: { key: /owner, from: m3, api: v2 }, as: rescued }
  - { at: 55s, curl: { url: "http://10.10.10.3:2379/v2/members", from: m3 }, as: alone }
  # Restart without the flag: every start with it would remove the other members again.
  - { at: 56s, reboot: { machine: m3, flags: [] } }
  - { at: 65s, etcdctl: { run: member add m1 --peer-urls=http://10.10.10.1:2380, from: m3 }, as: add-m1 }
  - { at: 65.3s, put: { key: /owner, value: bob, from: m3, timeout: 10s, api: v2 }, as: one-of-two }
  - { at: 75s, boot: { machine: m1, flags: ["--initial-cluster=m1=http://10.10.10.1:2380,m3=http://10.10.10.3:2380", --initial-cluster-state=existing] } }
  - { at: 85s, put: { key: /owner, value: carol, from: m3, api: v2 }, as: two-of-two }
  - { at: 86s, join: m2 }
expect:
  - { at: 14s, leader: m1, followers: [m2, m3] }
  - { at: 21s, response: stale, status: 200, body: { contains: alice } }
  - { at: 28s, response: refused, status: 500, body: { contains: "etcdserver: request timed out" } }
  - { by: 34s, on: m3, journal: "restarting member 44a8986e023c60e5 in cluster" }
  - { by: 40s, on: m3, journal: "publish error: etcdserver: request timed out" }
  - { at: 48s, response: unserved, failure: total-timeout }
  - { always: { event: { kind: raft.became-leader, machine: m3 }, count: 0 }, until: 50s }
  - { by: 54s, on: m3, journal: "forcing restart of member 44a8986e023c60e5 in cluster" }
  - { by: 54s, on: m3, journal: "removed member d0415db92f05f75a from cluster" }
  - { by: 54.5s, leader: m3, members: [m3] }
  - { at: 55.5s, response: rescued, status: 200, body: { contains: alice } }
  - { at: 55.5s, response: alone, status: 200, body: { contains: '{"members":[{"id":"44a8986e023c60e5","name":"m3"' } }
  - { by: 64s, since: 56s, event: { kind: server.listening, machine: m3 } }
  - { at: 64s, leader: m3, members: [m3] }
  - { at: 65.1s, response: add-m1, output: { contains: added to cluster } }
  - { by: 68s, on: m3, journal: stepped down to follower since quorum is not active }
  - { at: 74s, response: one-of-two, status: 500, body: { contains: '"errorCode":300' } }
  - { by: 80s, leader: m3, followers: [m1] }
  - { at: 84s, store: { /owner: bob }, on: m1 }
  - { at: 86s, response: two-of-two, status: 200, body: { contains: '"prevNode":{"key":"/owner","value":"bob"' } }
  - { by: 90s, leader: m3, followers: [m1, m2] }
  - { at: 99s, healthy: true, members: [m1, m2, m3], on: m2 }
  - { at: 99s, store: { /owner: carol }, on: m2 }
  - { always: election-safety }
narration:
  - step: 1
    text: m1 is the leader, and m2 and m3 are followers. All three store /owner as alice.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: Two of the three members fail and lose their disks. The majority (the quorum) is permanently lost.
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: m3 still serves v2 API reads from its local store, which may be stale. Without a quorum, writes fail.
    when: { kind: action.applied, action.id: stale }
    clauses:
      - { text: writes fail, when: { kind: client.responded, id: refused, status: 500 } }
  - step: 4
    text: A restart makes it worse. m3 waits for a leader before serving clients, so now reads fail too.
    when: { kind: action.applied, action.kind: reboot }
    clauses:
      - { text: reads fail too, when: { kind: client.failed, id: unserved } }
  - step: 5
    text: m3 is restarted with --force-new-cluster. It removes the two failed members from its member list, without a quorum.
    when: { kind: action.applied, action.kind: reboot }
    clauses:
      - { text: removes the two failed members, when: { kind: member.removed, machine: m3 } }
  - step: 6
    text: m3 now leads a single-member cluster and still has its data. It is restarted once more, without the flag.
    when: { kind: raft.became-leader, machine: m3 }
  - step: 7
    text: An operator adds a new m1, so the quorum is two of two. m1 is not running yet, so writes time out.
    when: { kind: action.applied, action.id: add-m1 }
    clauses:
      - { text: writes time out, when: { kind: client.responded, id: one-of-two, status: 500 } }
  - step: 8
    text: m1 starts with an empty data directory and catches up. The quorum is restored, and writes succeed.
    when: { kind: machine.powered-on, machine: m1 }
    clauses:
      - { text: writes succeed, when: { kind: client.responded, id: two-of-two, status: 200 } }
  - step: 9
    text: m2 is added and started in the same way. The cluster has three members again.
    when: { kind: action.applied, action.kind: join, action.machine: m2 }
    clauses:
      - { text: has three members again, when: { kind: server.listening, machine: m2 } }
takeaway: With --force-new-cluster, one survivor restarts the cluster from its own data, without any write that it missed. Add the other members one at a time.
duration: 100s
