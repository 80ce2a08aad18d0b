title: Quorum loss blocks writes and TTL expiry
description: Locks and leases are keys with a TTL (time to live). What if the TTL runs out while most members are down?
source: etcd 0.4.9 as measured, on the cluster from "New Clusters"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boot-at: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /lease, value: mine, ttl: 10, from: m1 } }, as: lease }
  - { at: 20s, do: { crash: [m2, m3] } }
  - { at: 22.5s, do: { get: { key: /lease, from: m1 } }, as: in-time }
  - { at: 30s, do: { put: { key: /other, value: "1", from: m1, timeout: 8s } }, as: hangs }
  - { at: 34.5s, do: { get: { key: /lease, from: m1 } }, as: overdue }
  - { at: 40s, do: { boot: m2 } }
  - { at: 50s, do: { get: { key: /lease, from: m1 } }, as: gone }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 23s, response: in-time, status: 200, body: { contains: '"ttl":3' } }
  - { at: 36s, response: overdue, status: 200, body: { contains: '"ttl":-9' } }
  - { at: 39s, response: hangs, failure: total-timeout }
  - { always: { leaders: [m1] }, from: 5s }
  - { always: { event: { kind: store.expired, machine: m1 }, count: 0 }, until: 40s }
  - { by: 48s, from: 40s, followers: [m2] }
  - { by: 48s, event: { kind: store.expired, machine: m1, key: /lease } }
  - { at: 49s, store: { /lease: null, /other: "1" }, on: m1 }
  - { at: 49s, store: { /lease: null, /other: "1" }, on: m2 }
  - { at: 51s, response: gone, status: 404, body: { contains: '"errorCode":100' } }
  - { at: 52s, members: [m1, m2, m3], on: m1 }
narration:
  - step: 1
    text: The key /lease names the owner of a job and has a TTL of ten seconds. Does it still expire if two of three members are down?
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
  - step: 2
    text: Two of the three members lose power, so the majority (the quorum) is lost. m1 still considers itself the leader.
    when: { kind: action.applied, action.kind: crash }
  - step: 3
    text: A client writes through m1. m1 cannot replicate the log entry, so it cannot commit it. The client gets no response.
    when: { kind: action.applied, action.id: hangs }
  - step: 4
    text: /lease should have expired nine seconds ago. m1 still returns it, because expiry is also a write and needs a quorum.
    when: { kind: action.applied, action.id: overdue }
  - step: 5
    text: m2 comes back, which restores the quorum.
    when: { kind: machine.powered-on, machine: m2, boot: 2 }
  - step: 6
    text: As soon as m2 is a follower again, the key expires, twenty seconds late.
    when: { kind: raft.became-follower, machine: m2 }
    clauses:
      - { text: the key expires, when: { kind: store.expired, machine: m1 } }
takeaway: Without a quorum nothing is committed. No write succeeds, and no key expires.
duration: 53s
