title: A serializable read returns a stale value
description: A partitioned member still has all its data. Should it serve reads?
source: etcd 3.4.23 as measured
etcd-version: "3.4"
seed: "1"
start: 2024-08-10T14:00:00Z
machines:
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
hosts: [shop, client]
steps:
  # m1 is already campaigning when m2 starts, so m1 becomes the leader with any seed.
  - at: 0s
    start:
      machine: m1
      env: &cluster { ETCD_INITIAL_CLUSTER: "m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380" }
      flags: [--name, m1, --listen-peer-urls, &p1 "http://10.10.10.1:2380", --initial-advertise-peer-urls, *p1, --listen-client-urls, &c1 "http://10.10.10.1:2379", --advertise-client-urls, *c1]
  - at: 3.5s
    start:
      machine: m2
      env: *cluster
      flags: [--name, m2, --listen-peer-urls, &p2 "http://10.10.10.2:2380", --initial-advertise-peer-urls, *p2, --listen-client-urls, &c2 "http://10.10.10.2:2379", --advertise-client-urls, *c2]
  - at: 6s
    start:
      machine: m3
      env: *cluster
      flags: [--name, m3, --listen-peer-urls, &p3 "http://10.10.10.3:2380", --initial-advertise-peer-urls, *p3, --listen-client-urls, &c3 "http://10.10.10.3:2379", --advertise-client-urls, *c3]
  - { at: 12s, etcdctl: { run: put /price 10, from: shop, to: m1 }, as: ten }
  - { at: 15s, partition: [[m3], [m1, m2]] }
  - { at: 17s, etcdctl: { run: put /price 12, from: shop, to: m1 }, as: twelve }
  - { at: 18s, etcdctl: { run: get /price, from: client, to: m3 }, as: careful }
  - { at: 25s, etcdctl: { run: get /price --consistency=s, from: client, to: m3 }, as: fast }
expect:
  - { at: 11s, leader: m1, followers: [m2, m3] }
  - { at: 18s, response: twelve, exit-code: 0 }
  - { at: 24s, response: careful, exit-code: 1, output: { contains: context deadline exceeded } }
  - { at: 26s, response: fast, exit-code: 0, output: "/price\n10\n" }
  - { at: 27s, healthy: false }
narration:
  - step: 1
    text: /price is 10 on all three members.
    when: { kind: process.started, machine: m1, program: etcd }
    collapse: true
  - step: 2
    text: A network partition separates m3 from the other two, but clients can still reach it.
    when: { kind: action.applied, action.kind: partition }
  - step: 3
    text: A client sets the price to 12 through m1.
    when: { kind: action.applied, action.id: twelve }
  - step: 4
    text: Another client reads from m3. Reads are linearizable by default, so m3 must confirm with the leader that it is up to date. It cannot, and the read fails.
    when: { kind: action.applied, action.id: careful }
    clauses:
      - { text: the read fails, when: { kind: etcdctl.exited, id: careful, code: 1 } }
  - step: 5
    text: The client retries with --consistency=s. This is a serializable read, which m3 can serve from its local store.
    when: { kind: action.applied, action.id: fast }
  - step: 6
    text: m3 immediately returns 10. Nothing in the value shows that it is stale.
    when: { kind: etcdctl.exited, id: fast }
takeaway: A serializable read is fast but may be stale. Use it only where a stale value is harmless.
duration: 27s
