title: Two of three members are dead, and a key outlives its time
why: Locks and leases are keys that end by themselves. What if the cluster cannot work when their time is over?
source: etcd 0.4.9 as measured, on a cluster as of "New Clusters"
edition: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 2s, user-data: user-data/new-cluster.cloud-config.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 4s, user-data: user-data/new-cluster.cloud-config.yaml }
steps:
  - { at: 15s, do: { put: { key: /lease, value: mine, ttl: 10, via: m1 } }, as: lease }
  - { at: 20s, do: { crash: [m2, m3] } }
  - { at: 22.5s, do: { get: { key: /lease, via: m1 } }, as: in-time }
  - { at: 30s, do: { put: { key: /other, value: "1", via: m1, timeout: 8s } }, as: hangs }
  - { at: 34.5s, do: { get: { key: /lease, via: m1 } }, as: overdue }
  - { at: 40s, do: { boot: m2 } }
  - { at: 50s, do: { get: { key: /lease, via: m1 } }, as: gone }
expect:
  - { at: 19s, leader: m1, followers: [m2, m3] }
  - { at: 23s, response: in-time, status: 200, body: '"ttl":3' }
  - { at: 36s, response: overdue, status: 200, body: '"ttl":-9' }
  - { at: 39s, response: hangs, failure: total-timeout }
  - { always: { leaders: [m1] }, from: 5s }
  - { always: { event: { kind: store.expired, machine: m1 }, count: 0 }, until: 40s }
  - { by: 48s, followers: [m2] }
  - { by: 48s, event: { kind: store.expired, machine: m1, key: /lease } }
  - { at: 49s, store: { /lease: null, /other: "1" }, on: m1 }
  - { at: 49s, store: { /lease: null, /other: "1" }, on: m2 }
  - { at: 51s, response: gone, status: 404, body: '"errorCode":100' }
  - { at: 52s, members: [m1, m2, m3], on: m1 }
story:
  - step: 1
    say: /lease says who owns a job, and ends after ten seconds. Does it still end when two of three members are dead?
    when: { kind: machine.powered-on, machine: m1 }
    known: true
  - step: 2
    say: Two of three members lose their power. m1 goes on calling itself leader.
    when: { kind: action.applied, does.kind: crash }
  - step: 3
    say: A client writes through m1. m1 cannot copy the write to another member, so the client gets no answer.
    when: { kind: action.applied, does.id: hangs }
  - step: 4
    say: /lease should have ended nine seconds ago. m1 still returns it, because deleting is a write, too, and needs a majority.
    when: { kind: action.applied, does.id: overdue }
  - step: 5
    say: m2 comes back. Two are a majority again.
    when: { kind: machine.powered-on, machine: m2, boot: 2 }
  - step: 6
    say: As soon as m2 follows, the cluster deletes the key, twenty seconds late.
    when: { kind: raft.became-follower, machine: m2 }
    clauses:
      - { text: the cluster deletes the key, when: { kind: store.expired, machine: m1 } }
remember: Without a majority nothing changes. No write succeeds, and no key ends.
ends: 53s
