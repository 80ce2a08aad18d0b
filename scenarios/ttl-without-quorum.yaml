title: A key outlives its TTL while there is no quorum
description: A key with a TTL (time to live) expires automatically. What deletes it when there is no leader?
source: etcd 3.4 as measured, on a cluster with the v2 API enabled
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
    do:
      start:
        machine: m1
        env: &cluster
          ETCD_INITIAL_CLUSTER: m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380
          ETCD_ENABLE_V2: "true"
        args: &m1 [--name, m1, --listen-peer-urls, &p1 "http://10.10.10.1:2380", --initial-advertise-peer-urls, *p1, --listen-client-urls, &c1 "http://10.10.10.1:2379", --advertise-client-urls, *c1]
  - at: 4s
    do:
      start:
        machine: m2
        env: *cluster
        args: &m2 [--name, m2, --listen-peer-urls, &p2 "http://10.10.10.2:2380", --initial-advertise-peer-urls, *p2, --listen-client-urls, &c2 "http://10.10.10.2:2379", --advertise-client-urls, *c2]
  - at: 8s
    do:
      start:
        machine: m3
        env: *cluster
        args: &m3 [--name, m3, --listen-peer-urls, &p3 "http://10.10.10.3:2380", --initial-advertise-peer-urls, *p3, --listen-client-urls, &c3 "http://10.10.10.3:2379", --advertise-client-urls, *c3]
  - { at: 14s, do: { put: { key: /short, value: a, ttl: 3, from: m1 } }, as: short }
  - { at: 15s, do: { put: { key: /lease, value: mine, ttl: 10, from: m1 } }, as: lease }
  - { at: 16s, do: { put: { key: /longer, value: yours, ttl: 60, from: m1 } }, as: longer }
  - { at: 20s, do: { kill: [m1, m2] } }
  - { at: 21.5s, do: { get: { key: /lease, from: m3 } }, as: in-time }
  - { at: 30s, do: { put: { key: /lease, value: mine, ttl: 10, from: m3, timeout: 10s } }, as: refresh }
  - { at: 35.5s, do: { get: { key: /lease, from: m3 } }, as: overdue }
  - { at: 40s, do: { start: { machine: m1, env: *cluster, args: *m1 } } }
  - { at: 50s, do: { get: { key: /lease, from: m3 } }, as: gone }
  - { at: 50.5s, do: { get: { key: /longer, from: m3 } }, as: alive }
expect:
  - { at: 13s, leader: m1, followers: [m2, m3] }
  - { at: 15.1s, response: lease, status: 201, body: { contains: '"ttl":10' } }
  - { by: 17.7s, event: { kind: store.expired, machine: m3, key: /short } }
  - { at: 17s, store: { /short: a }, on: m3 }
  - { at: 23s, response: in-time, status: 200, body: { contains: '"ttl":4' } }
  - { always: { store: { /lease: mine }, on: m3 }, from: 16s, until: 40s }
  - { always: { event: { kind: store.expired, key: /lease }, count: 0 }, until: 40s }
  - { at: 36s, response: overdue, status: 200, body: { contains: '"ttl":-10' } }
  - { at: 38s, response: refresh, status: 500, body: { contains: '"errorCode":300' } }
  - { by: 46s, leader: m3, followers: [m1] }
  - { by: 46s, event: { kind: store.expired, machine: m1, key: /lease } }
  - { by: 46s, event: { kind: store.expired, machine: m3, key: /lease } }
  - { at: 51s, response: gone, status: 404, body: { contains: '"errorCode":100' } }
  - { at: 51s, response: alive, status: 200, body: { contains: '"ttl":26' } }
  - { always: state-machine-safety }
narration:
  - step: 1
    text: Three keys are written with TTLs of 3, 10 and 60 seconds. etcd stores the expiration time of each.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: Twice a second the leader proposes a SYNC entry, which makes all members delete expired keys. So /short slightly outlives its TTL.
    when: { kind: store.expired, machine: m1, key: /short }
  - step: 3
    text: m1 and m2 are killed. m3 has no leader, and the majority (the quorum) is lost.
    when: { kind: action.applied, action.kind: kill }
  - step: 4
    text: m3 still serves reads from its local store. /lease has a TTL of four seconds left.
    when: { kind: action.applied, action.id: in-time }
  - step: 5
    text: /lease should have expired ten seconds ago. m3 still returns it, because expiry is also a write and needs a quorum.
    when: { kind: action.applied, action.id: overdue }
  - step: 6
    text: Its owner cannot refresh the TTL either. That is a write too, and it fails after seven seconds.
    when: { kind: client.responded, id: refresh }
  - step: 7
    text: m1 comes back. Two of three are a quorum and elect a leader.
    when: { kind: process.started, machine: m1, program: etcd }
    clauses:
      - { text: elect a leader, when: { kind: raft.became-leader, machine: m3 } }
  - step: 8
    text: The leader deletes /lease, fifteen seconds late. /longer has not expired yet and remains.
    when: { kind: store.expired, machine: m3, key: /lease }
takeaway: Without a quorum nothing is committed. No write succeeds, and no key expires.
duration: 55s
