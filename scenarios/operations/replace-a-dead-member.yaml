title: Replacing a failed member, one change at a time
description: A machine has failed permanently, and its replacement is ready. In which order do you change the membership?
source: etcd runtime reconfiguration, "Replace a failed machine" and "Add a new member"; etcd 3.4 as measured
etcd-version: "3.4"
seed: "2"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
  - { name: m4, private-ipv4: 10.10.10.4, bare: true }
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
  # Too early: a member must have been connected to all its peers for five seconds.
  - { at: 9s, etcdctl: { run: member add m4 --peer-urls=http://10.10.10.4:2380, from: m1 }, as: too-early }
  - { at: 10s, put: { key: /owner, value: alice, from: m1, api: v2 }, as: before }
  - { at: 15s, crash: { machine: m3, disk: wiped } }
  - { at: 20s, etcdctl: { run: member add m4 --peer-urls=http://10.10.10.4:2380, from: m1 }, as: add-first }
  - { at: 21s, etcdctl: { run: member remove $m2, from: m1 }, as: remove-a-living-one }
  - { at: 22s, etcdctl: { run: member remove $m3, from: m1 }, as: remove-the-dead-one }
  - { at: 23s, curl: { url: "http://10.10.10.1:2379/v2/members/44a8986e023c60e5", from: m1, method: DELETE }, as: remove-it-again }
  - at: 24s
    start: &start-m4
      machine: m4
      env:
        ETCD_INITIAL_CLUSTER: m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m4=http://10.10.10.4:2380
        ETCD_INITIAL_CLUSTER_STATE: existing
        ETCD_ENABLE_V2: "true"
      flags: [--name, m4, --listen-peer-urls, &p4 "http://10.10.10.4:2380", --initial-advertise-peer-urls, *p4, --listen-client-urls, &c4 "http://10.10.10.4:2379", --advertise-client-urls, *c4]
  - { at: 30s, etcdctl: { run: member add m4 --peer-urls=http://10.10.10.4:2380, from: m1 }, as: add }
  - { at: 31s, etcdctl: { run: member add m3 --peer-urls=http://10.10.10.3:2380, from: m1 }, as: add-another }
  - { at: 32s, start: *start-m4 }
  - { at: 40s, put: { key: /owner, value: carol, from: m4, api: v2 }, as: after }
  - { at: 42s, curl: { url: "http://10.10.10.4:2379/v2/members", from: m4 }, as: list }
expect:
  - { at: 8.9s, leader: m1, followers: [m2, m3] }
  - { at: 9.1s, response: too-early, exit-code: 1, output: { contains: unhealthy cluster } }
  - { by: 9.1s, on: m1, journal: "not healthy for reconfigure, rejecting member add" }
  - { at: 11s, response: before, status: 201 }
  - { at: 21s, response: add-first, exit-code: 1, output: { contains: unhealthy cluster } }
  - { at: 22s, response: remove-a-living-one, exit-code: 1, output: { contains: unhealthy cluster } }
  - { by: 22s, on: m1, journal: "reconfigure breaks active quorum, rejecting remove member d0415db92f05f75a" }
  - { at: 21.9s, members: [m1, m2, m3], on: m1 }
  - { at: 23s, response: remove-the-dead-one, output: { contains: removed from cluster } }
  - { at: 23s, members: [m1, m2], on: m2 }
  - { at: 24s, response: remove-it-again, status: 410, body: { contains: "Member permanently removed: 44a8986e023c60e5" } }
  - { by: 25s, on: m4, exit-code: 1 }
  - { by: 25s, on: m4, journal: member count is unequal }
  - { at: 31s, response: add, output: { contains: added to cluster } }
  - { at: 32s, response: add-another, exit-code: 1, output: { contains: not enough started members } }
  - { by: 32s, on: m1, journal: "not enough started members, rejecting member add" }
  - { by: 33s, followers: [m2, m4] }
  - { at: 41s, response: after, status: 200, body: { contains: '"value":"alice"' } }
  - { at: 43s, response: list, status: 200, body: { contains: '"name":"m4"' } }
  - { at: 49s, healthy: true, members: [m1, m2, m4], on: m4 }
  - { at: 49s, store: { /owner: carol }, on: m1 }
  - { always: { leaders: [m1] }, since: 8s }
  - { always: membership-agrees }
narration:
  - step: 1
    text: m1, m2 and m3 form a cluster. A request to add m4 is rejected. All members must have been connected for five seconds, and m3 has been for only three.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
    clauses:
      - { text: is rejected, when: { kind: etcdctl.exited, id: too-early, code: 1 } }
  - step: 2
    text: m3 fails and loses its disk.
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: Can m4 be added first? No. Two running members of four would be no majority (quorum). etcd 3.4 has noticed that m3 is disconnected, and rejects the request.
    when: { kind: action.applied, action.id: add-first }
  - step: 4
    text: The operator accidentally tries to remove the healthy m2. That is rejected, because m1 and the failed m3 would have no quorum.
    when: { kind: action.applied, action.id: remove-a-living-one }
  - step: 5
    text: So the failed member is removed first. Its member ID is never reused, and a request for that ID now gets HTTP 410 (Gone).
    when: { kind: action.applied, action.id: remove-the-dead-one }
  - step: 6
    text: m4 is started before it has been added. Its --initial-cluster does not match the member list, so it exits.
    when: { kind: process.started, machine: m4, program: etcd }
    clauses:
      - { text: exits, when: { kind: process.exited, machine: m4 } }
  - step: 7
    text: Now m4 is added. No further member can be added until m4 is running.
    when: { kind: action.applied, action.id: add }
  - step: 8
    text: m4 starts with the new member list and --initial-cluster-state=existing. It catches up with the leader.
    when: { kind: process.started, machine: m4, program: etcd }
    clauses:
      - { text: catches up, when: { kind: server.listening, machine: m4 } }
  - step: 9
    text: The cluster has three healthy members again. A write through m4 succeeds.
    when: { kind: action.applied, action.id: after }
takeaway: Remove the failed member, add the new one, then start it. This needs a quorum. From 3.5 on, etcd can take minutes to notice a failure, and until then accepts a wrong order.
duration: 50s
